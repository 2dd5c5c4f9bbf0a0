-- The comments of the search functions.

COMMENT ON FUNCTION search_vector(text, text, text, boolean) IS
$$Returns a `tsvector` to match against `search_query`, ignoring accents and Unicode normalization.

Arguments:
- language: A text search configuration of `pg_catalog`, such as `english` or `simple`.
- title, body: The text. Words in the title have a higher weight. NULL is treated as empty.
- has_names: Treats the title as a name, so that prefixes of its words also match.

Errors:
- 22004: `language` is NULL.
- 42704: The language is unknown.

Example:
SELECT community_core.search_vector('english', 'Beans', 'They want water.');
$$;

COMMENT ON FUNCTION search_query(text, text, boolean) IS
$$Converts the contents of a search box to a `tsquery`.

Arguments:
- language, has_names: As for `search_vector`.
- query: Words, `"a phrase"`, `or` and `-without`. Only the first 500 characters are used.

Returns: NULL for NULL, and for a query without words.

Errors:
- 42704: The language is unknown.

Example:
SELECT community_core.search_query('english', 'beans -coffee');
$$;

COMMENT ON FUNCTION search_excerpt(text, text, text, boolean) IS
$$Returns up to 30 words of a text around the matches of a query.

Arguments:
- language: As for `search_vector`.
- body: The text. If NULL, the result is NULL.
- query: As for `search_query`.
- is_html: Escapes the text and puts the matches in `<b>`. False returns plain text, with U+27E6 and U+27E7 around the
  matches.

Errors:
- 42704: The language is unknown.

Example:
SELECT community_core.search_excerpt('english', 'They want water.', 'watering');
$$;
