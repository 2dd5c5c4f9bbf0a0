-- Functions for CHECK constraints, and for the errors of constraints.

-- The test is in a function for speed. PostgreSQL parses a table's CHECK expressions again for each
-- statement that writes the table, but a PL/pgSQL function only once in a session.
CREATE OR REPLACE FUNCTION @private@.is_visible_text(value text, most integer DEFAULT 2147483647)
RETURNS boolean
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- Most texts pass by their size and their first character, so that a like does not read a long post.
    IF octet_length(value) <= most AND ascii(substr(value, 1, 1)) <@ '[33,126]'::int4range THEN
        RETURN true;
    END IF;
    RETURN (octet_length(value) <= most OR char_length(value) <= most)
       AND (substr(value, 1, 8) ~ E'@escaped_visible@' OR value ~ E'@escaped_visible@');
END;
$$;
COMMENT ON FUNCTION @private@.is_visible_text(text, integer) IS
    'Internal. Checks whether a text has a visible character, and at most so many characters. NULL gives NULL. Immutable.';
-- A constraint calls it as the role that writes the row.
GRANT EXECUTE ON FUNCTION @private@.is_visible_text(text, integer) TO PUBLIC;

-- A constraint's error shows the failing row if the current role may read it. In a SECURITY DEFINER
-- function that role is the owner, so the error could reveal another person's row to the caller.
-- client_min_messages is set because a client could otherwise request the LOG message with that
-- row.
CREATE OR REPLACE FUNCTION @private@.withhold_row(
    state text, message text, detail text, hint text, schema_name text, table_name text,
    column_name text, constraint_name text)
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
    -- An error without a table, or with a hint, was written by a trigger for the client. The
    -- fixed sentence is that of a feature, whose error carries the row to the log.
    IF detail IN ('', 'The failing row is shown only in the server''s log.')
       OR table_name = '' OR hint <> '' OR community_core.is_service() THEN
        RETURN;
    END IF;
    RAISE LOG USING ERRCODE = state, MESSAGE = message, DETAIL = detail;
    IF constraint_name = '' THEN
        RAISE USING ERRCODE = state, MESSAGE = message, SCHEMA = schema_name, TABLE = table_name, COLUMN = column_name;
    END IF;
    RAISE USING ERRCODE = state, MESSAGE = message, SCHEMA = schema_name, TABLE = table_name, CONSTRAINT = constraint_name;
END;
$$;
COMMENT ON FUNCTION @private@.withhold_row(text, text, text, text, text, text, text, text) IS
    'Internal. Raises the error of a violated constraint without its detail, which goes to the server''s log. Returns if the caller may see the detail. Volatile.';
