-- Returns the calls in one comment of a hint of status().
CREATE FUNCTION test.offered(hint text, number integer) RETURNS text
LANGUAGE sql RETURN (ARRAY(SELECT found[1] FROM regexp_matches(hint, '/\* .*?: (SELECT .*?) \*/', 'g') AS found))[number];

CREATE PROCEDURE test.let_a_day_pass() SECURITY DEFINER
LANGUAGE sql AS $$ UPDATE community_state.daily_check SET checked_at = checked_at - interval '1 day' $$;

-- Runs a statement that must fail with this SQLSTATE, and then the error's hint.
CREATE PROCEDURE test.follow_hint(statement text, state text) LANGUAGE plpgsql AS $$
DECLARE
    hint text;
BEGIN
    BEGIN
        EXECUTE statement;
    EXCEPTION WHEN OTHERS THEN
        GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
        PERFORM test.equal(SQLSTATE, state, SQLERRM);
    END;
    PERFORM test.holds(hint IS NOT NULL, 'this fails with a hint: ' || statement);
    EXECUTE hint;
END
$$;
