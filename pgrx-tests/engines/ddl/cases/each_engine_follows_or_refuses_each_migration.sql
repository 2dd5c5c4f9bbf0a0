-- modules: none
-- slow
\ir ../session.sql
\ir ../engines.sql
\ir ../migrations.sql

-- Returns NULL if the statements commit, and else the call that the refusal names. PostgreSQL itself refuses to change
-- what a benchmark's source view reads.
CREATE FUNCTION test.remedy(statements text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    hint text;
    detail text;
BEGIN
    PERFORM test.commits(statements);
    RETURN NULL;
EXCEPTION WHEN dependent_objects_still_exist OR feature_not_supported THEN
    GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT, detail = PG_EXCEPTION_DETAIL;
    IF detail LIKE '%view app.pay_source%' THEN
        RETURN 'drop_benchmark(''app.pay'')';
    END IF;
    PERFORM test.holds(hint ~ '\w+\(''.*''\)', SQLERRM);
    RETURN substring(hint FROM '\w+\(''[^)]*\)');
END
$$;

CREATE FUNCTION test.cell(engine test.engine, migration test.migration) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    statements text := regexp_replace(migration.statements, '\mpart\M', CASE engine.name WHEN 'benchmark' THEN 'enabled' ELSE 'part' END, 'g');
    remedy text;
BEGIN
    PERFORM test.prepare(engine, migration.needs = 'partitions');
    remedy := test.remedy(statements);
    PERFORM test.probe(engine, CASE WHEN remedy IS NULL THEN migration.renames ELSE '{}' END);
    IF remedy IS NULL THEN
        RETURN 'follows';
    END IF;
    -- A table has at most two engines here.
    FOR i IN 1 .. 2 LOOP
        PERFORM test.commits('SELECT community_core.' || remedy);
        remedy := test.remedy(statements);
        IF remedy IS NULL THEN
            RETURN 'refused';
        END IF;
    END LOOP;
    RETURN 'still refused: ' || remedy;
EXCEPTION WHEN OTHERS THEN
    RETURN 'broken: ' || SQLERRM;
END
$$;

CREATE TABLE test.matrix AS
SELECT e.name, m.statements, test.cell(e, m) AS outcome, CASE WHEN e.name = ANY (m.refused) THEN 'refused' ELSE 'follows' END AS expected
FROM test.engine e JOIN test.migration m ON CASE m.needs WHEN 'other' THEN e.other IS NOT NULL WHEN 'partitions' THEN e.can_partition ELSE true END
-- This engine has nothing left to do without its only column.
WHERE NOT (e.name = 'rules' AND m.statements LIKE '%DROP note CASCADE')
  -- The short form tries each migration with a third of the engines.
  AND ((SELECT count(*) FROM test.engine WHERE name < e.name) + length(m.statements)) % test.short_or_long(3, 1) = 0;

SELECT test.equal(string_agg(format(E'\n%s, %s: %s', name, left(statements, 70), outcome), ''), NULL) FROM test.matrix WHERE outcome <> expected;
SELECT test.holds(avg((outcome = 'follows')::int) >= 0.75, 'three in four follow') FROM test.matrix;
