-- modules: none
-- slow
\ir ../session.sql
\ir ../engines.sql
SELECT test.prepare(e, false), test.commits(format('ALTER SCHEMA app RENAME TO %I', 'of_' || name)) FROM test.engine e;
SELECT community_core.declare_personal_data('of_benchmark.other', 'user_id', holds => 'nobody');

-- Gives the tables their first rows again, and probes each engine.
CREATE PROCEDURE test.probe_all(truncates boolean) LANGUAGE plpgsql AS $$
DECLARE
    engine test.engine;
BEGIN
    FOR engine IN SELECT * FROM test.engine WHERE NOT truncates OR name NOT IN ('log', 'recording') LOOP
        PERFORM test.commits(format('ALTER SCHEMA %I RENAME TO app', 'of_' || engine.name));
        PERFORM test.commits('TRUNCATE ' || string_agg('app.' || tablename, ', '))
        FROM pg_tables WHERE schemaname = 'app' AND tablename !~ '^retention_log' HAVING truncates;
        PERFORM test.commits('INSERT INTO app.item (id, who, whom) VALUES (1, 1, 30), (2, 2, 30);' || split_part(concat(engine.other), ';', 2));
        PERFORM test.probe(engine, '{}');
        PERFORM test.commits(format('ALTER SCHEMA app RENAME TO %I', 'of_' || engine.name));
    END LOOP;
END
$$;

-- The extension stays, so its event triggers see the whole restore.
\set restored `f=$(mktemp); pg_dump -Fc --schema-only -n 'of_*' -f "$f" && pg_restore --clean -j 2 -d "$PGDATABASE" "$f"; echo $?; rm "$f"`
SELECT test.equal(:restored, 0, 'a parallel restore with --clean');
CALL test.probe_all(truncates => false);
CALL test.probe_all(truncates => true);

BEGIN;
ALTER TABLE of_counter.item DROP who;
DROP EXTENSION community_core CASCADE;
COMMIT;
SELECT test.equal(count(*), 0) FROM pg_event_trigger;
