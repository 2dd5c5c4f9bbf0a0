-- The comments of the search functions.

COMMENT ON FUNCTION search_vector(text, text, text, boolean) IS
$$Returns the words by which `search_query` finds a text, whatever their accents and Unicode forms.

Arguments:
- language: A text search configuration of `pg_catalog`, such as `english` or `simple`.
- title, body: The text. Words of the title weigh more. NULL counts as empty.
- has_names: Treats the title as a name, which the starts of its words find.

Errors:
- 22004: `language` is NULL.
- 42704: The language is unknown.

Example:
SELECT community_core.search_vector('english', 'Beans', 'They want water.');
$$;

COMMENT ON FUNCTION search_query(text, text, boolean) IS
$$Parses a search as a person types it.

Arguments:
- language, has_names: As for `search_vector`.
- query: Words, `"a phrase"`, `or` and `-without`. The first 500 characters count.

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
- body: The text. NULL gives NULL.
- query: As for `search_query`.
- is_html: Escapes the text and puts the matches in `<b>`. False returns plain text, with U+27E6 and U+27E7 around the
  matches.

Errors:
- 42704: The language is unknown.

Example:
SELECT community_core.search_excerpt('english', 'They want water.', 'watering');
$$;
