-- modules: founders
-- slow
-- Every table has rows. One authorizing table at a time gets an own column and is adopted. The short form tries one table.
\ir ../../../support/all_modules_if_long.sql
\ir ../../../support/rows_in_every_table.sql
\ir ../authorizing.sql
\ir ../access.sql
SET client_min_messages = error;
-- The column defaults of an adopted table can call this function, although those of the module do not.
INSERT INTO test.write_helpers VALUES ('tenancy', 'current_organization_id');
CREATE VIEW test.defined AS
SELECT schema, concat_ws(' ', kind, relation, name) AS object FROM community_state.module_object
WHERE origin = 'module' AND kind IN ('policy', 'grant', 'function grant');
CREATE TABLE test.when_open AS TABLE test.defined;
SELECT format('SELECT community_core.remove_module(%L)', schema) FROM community_core.modules() WHERE schema <> 'auth' \gexec

-- Returns the tables and views in which the role reads a row.
CREATE FUNCTION test.readable(module text, role text, person uuid DEFAULT NULL) RETURNS text[] LANGUAGE plpgsql AS $$
DECLARE
    relation text;
    readable text[] := '{}';
BEGIN
    PERFORM test.be(role, person);
    FOR relation IN SELECT relname FROM pg_class WHERE relnamespace = module::regnamespace AND relkind IN ('r', 'v') LOOP
        BEGIN
            EXECUTE format('SELECT $1 || ARRAY(SELECT $2 FROM %I.%I LIMIT 1)', module, relation) INTO readable USING readable, relation;
        EXCEPTION WHEN insufficient_privilege THEN
            NULL;
        END;
    END LOOP;
    PERFORM test.be('none');
    RETURN readable;
END $$;

CREATE PROCEDURE test.adopt(place text, adopted text) LANGUAGE plpgsql AS $$
DECLARE
    qualified CONSTANT text := place || '.' || adopted;
    openings text;
BEGIN
    DELETE FROM community_state.module_object WHERE (schema, relation) = (place, adopted);
    EXECUTE format('ALTER TABLE %1$s ADD own_state text; REVOKE ALL ON %1$s FROM anon, authenticated', qualified);
    PERFORM community_core.install_module(place);

    PERFORM test.equal(test.readable(place, 'anon'), '{}', 'read by a guest despite ' || qualified);
    PERFORM test.equal(test.readable(place, 'authenticated', id), '{}', 'read by a member despite ' || qualified) FROM world.person WHERE n <= 2;
    PERFORM test.holds(adopted = ANY (test.readable(place, 'service_role')), 'the server reads ' || qualified);
    PERFORM test.equal(string_agg(policyname, ', '), NULL, 'policies despite ' || qualified)
    FROM pg_policies WHERE schemaname IN (place, place || '_private') AND roles && '{public, anon, authenticated}';
    PERFORM test.equal(array_agg(DISTINCT proname::text), (SELECT array_agg(name ORDER BY name COLLATE "C") FROM test.write_helpers WHERE module = place),
                       'functions despite ' || qualified)
    FROM pg_proc, unnest('{anon, authenticated}'::name[]) AS role
    WHERE pronamespace::regnamespace::text IN (place, place || '_private') AND prosecdef AND has_function_privilege(role, oid, 'EXECUTE');
    PERFORM test.equal(has_table_privilege('authenticated', 'founders.irs_by_group', 'SELECT'), false, 'the benchmark') WHERE place = 'founders';
    PERFORM test.equal(string_agg(v::text, ', '), NULL, qualified) FROM community_core.verify_module(place) v;

    -- Afterwards, the module lacks exactly what the registry lists for a closed table.
    PERFORM community_core.set_option(qualified::regclass, 'module_access', 'trusted');
    SELECT definition || ', ' INTO STRICT openings FROM community_state.module_object WHERE (schema, kind, relation) = (place, 'access', adopted);
    PERFORM test.equal(string_agg(object, ', '), NULL, 'differences from a closed ' || qualified)
    FROM test.when_open w LEFT JOIN test.defined d USING (schema, object)
    WHERE schema = place AND (d.object IS NULL) <> (strpos(openings, object || ', ') > 0);
    PERFORM test.equal(string_agg(v::text, ', '), NULL, qualified) FROM community_core.verify_module(place) v;
    PERFORM test.equal(string_agg(way, ', '), NULL, 'ways into ' || qualified) FROM test.access(place::regnamespace) WHERE relation = adopted;
    PERFORM test.holds(test.readable(place, 'authenticated', id) <> '{}', 'a member reads after trusting ' || qualified) FROM world.person WHERE n = 2;
    ROLLBACK;
END $$;
SELECT format('CALL test.adopt(%L, %L)', module, name) FROM test.authorizing WHERE test.short_or_long(name = 'consent_preferences', true) \gexec
