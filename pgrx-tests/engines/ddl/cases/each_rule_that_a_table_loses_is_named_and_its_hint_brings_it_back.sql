-- modules: none
-- slow
\ir ../session.sql
\ir ../engines.sql
\ir ../../../support/hints.sql
CREATE VIEW test.lost AS SELECT object, hint FROM community_core.status() WHERE check_name = 'rule_lost';
CREATE VIEW test.arguments AS
SELECT array_agg(replace(pg_get_triggerdef(oid), ',"is_plain":true', '') ORDER BY tgname) FROM pg_trigger WHERE tgrelid = to_regclass('app.item') AND NOT tgisinternal;

-- A copy takes the name of a table in a later transaction, which no event trigger can refuse.
CREATE PROCEDURE test.swap(engine test.engine, victim text, is_dropped boolean) LANGUAGE plpgsql AS $$
DECLARE
    lost test.lost;
    arguments text[];
BEGIN
    PERFORM test.commits('DELETE FROM community_state.rule');
    PERFORM test.prepare(engine, false);
    arguments := (TABLE test.arguments);
    COMMIT;
    PERFORM test.commits(format('CREATE TABLE app.copy (LIKE app.%1$s INCLUDING ALL); INSERT INTO app.copy TABLE app.%1$s', victim));
    PERFORM test.commits(format(CASE WHEN is_dropped THEN 'DROP TABLE app.%s CASCADE' ELSE 'ALTER TABLE app.%s RENAME TO former' END, victim));
    PERFORM test.commits('ALTER TABLE app.copy RENAME TO ' || victim);
    SELECT * INTO lost FROM test.lost;
    PERFORM test.equal(lost.object, 'app.' || CASE WHEN is_dropped THEN 'item' ELSE victim END, engine.name);
    COMMIT;
    PERFORM test.commits(lost.hint);
    PERFORM test.commits(CASE engine.name WHEN 'benchmark' THEN engine.attach ELSE test.offered(lost.hint, 1) END);
    PERFORM test.equal(max(hint), NULL, engine.name) FROM test.lost;
    -- A renamed log keeps the names of its side tables.
    PERFORM test.equal((TABLE test.arguments), arguments, engine.name) WHERE is_dropped OR engine.name <> 'log';
END
$$;
SELECT format('CALL test.swap(%L, %L, %L)', engine, victim, is_dropped)
FROM test.engine, unnest('{item, other}'::text[]) AS victim, unnest('{f, t}'::boolean[]) AS is_dropped
WHERE victim = 'item' OR name IN ('rollup', 'choice', 'retention') \gexec
