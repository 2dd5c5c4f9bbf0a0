-- modules: none
-- slow
\ir ../session.sql
\ir ../engines.sql

-- Breaks each trigger of the engine in turn, inside a migration. A single trigger is the whole attachment, so dropping it leaves no trace.
CREATE FUNCTION test.unreported(engine test.engine, is_partitioned boolean) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
    statement text;
BEGIN
    PERFORM test.prepare(engine, is_partitioned);
    FOREACH statement IN ARRAY ARRAY(
        SELECT format(form, tgname, tgrelid::regclass)
        FROM pg_trigger JOIN pg_proc f ON f.oid = tgfoid, unnest(ARRAY['DROP TRIGGER %I ON %s', 'ALTER TABLE ONLY %2$s DISABLE TRIGGER %1$I']) form
        WHERE f.pronamespace = 'community_core'::regnamespace AND tgrelid::regclass::text !~ 'retention_log|deferred_work'
          AND (form LIKE 'ALTER%' OR engine.name NOT IN ('pair', 'protection', 'rules', 'map', 'people', 'retention')))
    LOOP
        PERFORM test.commits('ALTER TABLE app.item ALTER spare DROP DEFAULT; ' || statement || '; ALTER TABLE app.item ALTER spare SET DEFAULT 1');
        IF NOT EXISTS (SELECT FROM community_core.attachments() WHERE problem ~ 'trigger') THEN
            RETURN NEXT statement;
        END IF;
        PERFORM test.prepare(engine, is_partitioned);
    END LOOP;
END
$$;
SELECT test.equal(string_agg(statement, E'\n'), NULL)
FROM (SELECT e, false FROM test.engine e UNION ALL SELECT e, true FROM test.engine e WHERE name IN ('recording', 'pair')) AS cell (e, is_partitioned),
     test.unreported(e, is_partitioned) statement;

SELECT test.prepare(e, false) FROM test.engine e WHERE name = 'pair';
ALTER TABLE app.item DROP CONSTRAINT item_pair_check;
SELECT test.equal(max(detail), 'app.item has no CHECK (who < whom)') FROM community_core.status() WHERE check_name = 'attachment';
