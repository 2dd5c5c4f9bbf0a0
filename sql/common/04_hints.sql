-- Support for the hints of a module's checks in status(). A hint begins with a statement, and has
-- choices and prose in comments.

-- An id from a payment provider could otherwise end the comment, and the rest would run with the
-- hint.
CREATE OR REPLACE FUNCTION @private@.sql_comment(content text) RETURNS text
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT chr(10) || '/* ' || replace(replace(content, '*/', '* /'), '/*', '/ *') || ' */';
$$;
COMMENT ON FUNCTION @private@.sql_comment(text) IS
    'Internal. Returns a string as one SQL comment on a new line. Immutable.';
