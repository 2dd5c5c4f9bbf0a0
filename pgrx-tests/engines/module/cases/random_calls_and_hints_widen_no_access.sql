-- The owner narrows random grants and policies of spaces, whose table profiles is adopted. Then one
-- slow
-- installer call runs, or a fault occurs and the hints of status() run unchanged. No role may read
-- more values than before, except that a removal may restore the access from before the adoption.
\ir ../ordinary_owner.sql
SELECT setseed(0.166);
CREATE SCHEMA app;
GRANT USAGE ON SCHEMA app TO :"reader";
CREATE TABLE app.profiles (id uuid PRIMARY KEY, display_name text);
INSERT INTO app.profiles VALUES (test.id(1), 'Ada'), (test.id(2), 'Ben');
GRANT SELECT ON app.profiles TO :"reader";
RESET ROLE;

-- Counts the values that each role can read in each column of the schema.
CREATE FUNCTION test.readable(reader text) RETURNS TABLE (role text, relation name, attribute name, seen bigint)
LANGUAGE plpgsql AS $$
DECLARE
    attributes name[];
    counts bigint[];
BEGIN
    FOREACH role IN ARRAY ARRAY['anon', 'authenticated', 'service_role', reader] LOOP
        FOR relation, attributes IN
            SELECT c.relname, array_agg(a.attname) FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
            WHERE c.relnamespace = 'app'::regnamespace AND a.attnum > 0 AND NOT a.attisdropped
              AND (c.relkind = 'v' OR c.relkind = 'r' AND pg_relation_size(c.oid) > 0)
              AND has_column_privilege(role, c.oid, a.attnum, 'SELECT') GROUP BY c.relname
        LOOP
            PERFORM test.be(role, CASE role WHEN 'authenticated' THEN test.id(2) END);
            BEGIN
                EXECUTE format('SELECT ARRAY[%s] FROM app.%I',
                    (SELECT string_agg(format('count(%I)', one), ', ') FROM unnest(attributes) AS one), relation) INTO counts;
                RETURN QUERY SELECT role, relation, * FROM unnest(attributes, counts);
            EXCEPTION WHEN insufficient_privilege THEN NULL;
            END;
            PERFORM test.be('none');
        END LOOP;
    END LOOP;
END $$;
CREATE TABLE test.before_adoption AS SELECT * FROM test.readable(:'reader');

SET ROLE :"owner";
SELECT community_core.install_module('spaces', 'app', 'content');
GRANT SELECT (display_name) ON app.profiles TO PUBLIC;
INSERT INTO app.spaces (id, slug, name, created_by) VALUES (test.id(10), 'garden', 'Garden', test.id(1));
INSERT INTO app.posts (id, space_id, author_id, title) VALUES (test.id(20), test.id(10), test.id(1), 'Seeds');
SET CONSTRAINTS ALL IMMEDIATE;
RESET ROLE;

CREATE FUNCTION test.narrowings() RETURNS SETOF text LANGUAGE sql AS $$
    SELECT CASE floor(random() * 8)
        WHEN 0 THEN format('DROP POLICY %I ON app.%I', policyname, tablename)
        WHEN 1 THEN format('ALTER POLICY %I ON app.%I USING (false)', policyname, tablename)
        WHEN 2 THEN format('REVOKE SELECT ON app.%I FROM %I', tablename, roles[1])
        WHEN 3 THEN format('REVOKE SELECT ON app.%I FROM %I; GRANT SELECT (%3$I) ON app.%1$I TO %2$I', tablename, roles[1],
                           CASE tablename WHEN 'space_members' THEN 'space_id' ELSE 'id' END)
        WHEN 4 THEN format('CREATE POLICY %I ON app.%I AS RESTRICTIVE TO %I USING (false)', 'no_' || policyname, tablename, roles[1])
        ELSE 'SELECT' END
    FROM (SELECT * FROM pg_policies
          WHERE schemaname = 'app' AND tablename IN ('profiles', 'spaces', 'space_members', 'posts') AND cmd IN ('SELECT', 'ALL')
          ORDER BY tablename, policyname) AS policy
$$;

CREATE PROCEDURE test.run_hints() LANGUAGE plpgsql AS $$
DECLARE
    hint text;
BEGIN
    FOR hint IN SELECT DISTINCT s.hint FROM community_core.status() s WHERE s.level = 'error' LOOP
        EXECUTE hint;
    END LOOP;
END $$;

CREATE FUNCTION test.widened(call text, owner text, reader text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    statement text;
    gained text;
BEGIN
    FOR statement IN SELECT test.narrowings() LOOP
        EXECUTE statement;
    END LOOP;
    CREATE TEMP TABLE allowed AS SELECT * FROM test.readable(reader);
    PERFORM test.holds(sum(seen) > 0, 'the roles still read something') FROM allowed;
    INSERT INTO allowed SELECT * FROM test.before_adoption WHERE call ~ 'remove_module' AND call !~ 'content';

    PERFORM set_config('role', owner, true);
    EXECUTE call;
    RESET ROLE;
    SELECT string_agg(DISTINCT r.role || ' reads more of ' || r.relation, ', ') INTO gained FROM test.readable(reader) r
    WHERE r.seen > 0 AND r.seen > ALL (SELECT a.seen FROM allowed a WHERE (a.role, a.relation, a.attribute) = (r.role, r.relation, r.attribute));
    RAISE SQLSTATE 'P0166';
EXCEPTION WHEN SQLSTATE 'P0166' THEN
    RETURN gained;
END $$;

SELECT format('SELECT test.equal(test.widened(%L, %L, %L), NULL, %L)', call, :'owner', :'reader', 'round ' || round || ' of ' || call)
FROM generate_series(1, test.short_or_long(1, 8)) AS round, unnest(ARRAY[
    $$SELECT community_core.remove_module('app', random() < 0.5, 'content')$$,
    $$SELECT community_core.remove_module('app', random() < 0.5)$$,
    $$SELECT community_core.migrate_modules()$$,
    $$SELECT community_core.set_option('app.profiles', 'module_access', 'off')$$,
    $$ALTER TABLE app.comments DISABLE TRIGGER USER; CALL test.run_hints()$$,
    $$DROP FUNCTION app.front_page; CALL test.run_hints()$$]) AS call
ORDER BY round \gexec
ROLLBACK;
