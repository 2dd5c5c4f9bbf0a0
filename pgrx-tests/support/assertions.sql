-- Functions for the plain SQL tests. Each assertion counts itself, so that a test without any fails.
CREATE SCHEMA test;
CREATE SEQUENCE test.assertions;
GRANT USAGE ON SCHEMA test TO PUBLIC;
GRANT USAGE ON SEQUENCE test.assertions TO PUBLIC;

CREATE FUNCTION test.equal(actual anycompatible, expected anycompatible, claim text DEFAULT 'equal') RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
    PERFORM nextval('test.assertions');
    IF actual IS DISTINCT FROM expected THEN
        RAISE EXCEPTION '%: expected %, got %', claim, quote_nullable(expected), quote_nullable(actual);
    END IF;
END
$$;

CREATE FUNCTION test.holds(condition boolean, claim text DEFAULT 'holds') RETURNS void
LANGUAGE sql AS 'SELECT test.equal(condition, true, claim)';

-- pattern: a regular expression over the message and the hint.
CREATE FUNCTION test.fails(statement text, state text, pattern text DEFAULT '') RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
    hint text;
BEGIN
    BEGIN
        EXECUTE statement;
    EXCEPTION WHEN OTHERS THEN
        GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
        PERFORM test.equal(SQLSTATE, state, SQLERRM);
        PERFORM test.holds(SQLERRM || ' ' || hint ~ pattern, format('"%s %s" matches %s', SQLERRM, hint, pattern));
        RETURN;
    END;
    RAISE EXCEPTION 'expected %, but this passed: %', state, statement;
END
$$;

-- Returns the number of rounds, seeds or rows for this run. scripts/test-sql passes COMMUNITY_CORE_LONG as a setting.
CREATE FUNCTION test.short_or_long(short anycompatible, long anycompatible) RETURNS anycompatible
LANGUAGE sql STABLE AS $$ SELECT CASE current_setting('test.long', true) WHEN '1' THEN long ELSE short END $$;

CREATE FUNCTION test.id(number bigint) RETURNS uuid
LANGUAGE sql IMMUTABLE RETURN ('00000000-0000-4000-8000-' || lpad(number::text, 12, '0'))::uuid;

-- Makes the session act as a role, as PostgREST would. The role none is the superuser again.
CREATE FUNCTION test.be(role text, person uuid DEFAULT NULL) RETURNS void
LANGUAGE sql AS $$
    SELECT set_config('request.jwt.claims', CASE role WHEN 'none' THEN '' ELSE json_build_object('role', role, 'sub', person)::text END, false),
           set_config('role', role, false)
$$;

CREATE FUNCTION test.be(number integer) RETURNS void
LANGUAGE sql AS $$ SELECT test.be('authenticated', test.id(number)) $$;

-- Makes a benchmark show its rows however inaccurate they may be, so that a test sees what its blocks contain.
CREATE FUNCTION test.show_rough_rows(benchmark regclass) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM community_core.set_option(benchmark, 'min_coverage', '0'), community_core.set_option(benchmark, 'max_error', '1000000');
END
$$;

-- Makes a DELETE from a table of people erase at its commit, in each log that exists now.
CREATE FUNCTION test.erase_at_commit() RETURNS void LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
    PERFORM community_core.set_option(tgrelid, 'erase_after', '0') FROM pg_trigger WHERE tgname = 'audit_append';
END
$$;
