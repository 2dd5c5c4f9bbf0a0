-- Search in the directory.

-- An index needs an immutable expression, and the cast of an array to text is not marked as one. So
-- this function wraps the cast and is declared IMMUTABLE.
CREATE OR REPLACE FUNCTION member_words(display_name text, bio text, achievements text[])
RETURNS tsvector
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN community_core.search_vector('simple', display_name,
        pg_catalog.concat_ws(' ', bio, pg_catalog.array_to_string(achievements, ' ')), has_names => true);
END;
$$;
COMMENT ON FUNCTION member_words(text, text, text[]) IS
$$Returns the words by which `search_members` finds a member.
Arguments:
- display_name, bio, achievements: The member's values in the directory.
Errors: None.
Example:
-- As the service:
SELECT member_words('Ada', 'Clinics without queues', '{}');$$;
GRANT EXECUTE ON FUNCTION member_words(text, text, text[]) TO service_role;
CREATE INDEX directory_entries_search_idx
    ON directory_entries USING gin (member_words(display_name, bio, achievements));

-- Runs as the owner. Under row-level security, PostgreSQL would not use the index, because the
-- operator @@ is not leakproof.
CREATE OR REPLACE FUNCTION @private@.matching_members(query text) RETURNS uuid[]
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT ARRAY(
        SELECT d.user_id FROM @schema@.directory_entries d
        WHERE (SELECT @schema@.may_act_as())
          AND (d.is_listed OR (NOT (SELECT community_core.consent_gated('directory'))
                               AND @private@.consents(d.user_id, 'directory')))
          AND @schema@.member_words(d.display_name, d.bio, d.achievements)
              @@ (SELECT community_core.search_query('simple', matching_members.query, has_names => true))
        ORDER BY d.display_name, d.user_id LIMIT 5000);
$$;
COMMENT ON FUNCTION @private@.matching_members(text) IS
    'Internal. Returns the ids of the first 5,000 listed members with the words, ordered by name. Stable.';
GRANT EXECUTE ON FUNCTION @private@.matching_members(text) TO authenticated, service_role;

-- Reads the rows as the caller. The body is parsed when the function is created, because callers
-- cannot name matching_members.
CREATE OR REPLACE FUNCTION search_members(query text, page_size integer DEFAULT 20)
RETURNS SETOF community_directory
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp
BEGIN ATOMIC
    SELECT found.entry FROM unnest((SELECT @private@.matching_members(search_members.query))) WITH ORDINALITY AS m (id, rank),
    LATERAL (SELECT d AS entry FROM community_directory d WHERE d.user_id = m.id LIMIT 1) AS found
    ORDER BY m.rank LIMIT LEAST(search_members.page_size, 100);
END;
COMMENT ON FUNCTION search_members(text, integer) IS
$$Finds members of the directory by name, bio and achievements, and returns them ordered by name.

The start of a name is enough.
Arguments:
- query: The words to find, with `"a phrase"`, `or` and `-without`. Only the first 500 characters count. NULL finds nothing.
- page_size: The most rows to return, up to 100.
Errors:
- 2201W: `page_size` is negative.
Example:
-- As Ben:
SELECT display_name, bio FROM search_members('clinics -policy');$$;
GRANT EXECUTE ON FUNCTION search_members(text, integer) TO authenticated, service_role;
