-- Tests a rule as a table of causes by things. A thing is a query. Each cause runs alone and is rolled back.
CREATE TABLE test.things (name text, query text, place serial);
-- expected: the result of each thing, joined by "|", with "-" for none; or the SQLSTATE with which the cause fails.
CREATE TABLE test.causes (statements text, expected text);

CREATE FUNCTION test.outcome(cause text) RETURNS text
LANGUAGE plpgsql AS $$
DECLARE
    thing   test.things;
    result  text;
    results text[];
BEGIN
    EXECUTE cause;
    PERFORM test.be('none');
    FOR thing IN SELECT * FROM test.things ORDER BY place LOOP
        EXECUTE format('SELECT string_agg(v::text, '' '' ORDER BY v::text COLLATE "C") FROM (%s) AS q (v)', thing.query) INTO result;
        results := results || coalesce(result, '-');
    END LOOP;
    RAISE SQLSTATE 'UNDO0';
EXCEPTION
    WHEN SQLSTATE 'UNDO0' THEN RETURN array_to_string(results, ' | ');
    WHEN OTHERS THEN RETURN SQLSTATE || ': ' || SQLERRM;
END
$$;

-- Checks all causes, and empties both tables for the next rule.
CREATE PROCEDURE test.check_causes()
LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.holds(EXISTS (TABLE test.causes) AND EXISTS (TABLE test.things), 'the table is filled');
    PERFORM test.equal(string_agg(format(E'\n%s\n  expected %s\n  got      %s', c.statements, c.expected, got), ''), NULL,
                       (SELECT string_agg(name, ' | ' ORDER BY place) FROM test.things))
    FROM test.causes c, test.outcome(c.statements) AS got
    WHERE split_part(got, ': ', 1) <> regexp_replace(c.expected, '\s+', ' ', 'g');
    TRUNCATE test.things, test.causes;
END
$$;

-- The inverse of test.id.
CREATE FUNCTION test.number(id uuid) RETURNS integer
LANGUAGE sql IMMUTABLE RETURN right(id::text, 12)::integer;

INSERT INTO auth.users (id, email, raw_user_meta_data)
SELECT test.id(n), 'p' || n || '@example.org', jsonb_build_object('full_name', 'P' || n, 'avatar_url', 'https://example.org/' || n)
FROM generate_series(1, 6) AS n;
