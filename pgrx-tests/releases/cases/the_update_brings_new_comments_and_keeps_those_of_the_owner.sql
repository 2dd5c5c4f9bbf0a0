-- release: 0.8.0
-- The owner has replaced three of the comments that the next release rewrote.
\set modules forum
\ir ../../support/fewer_modules.sql
CREATE FUNCTION test.comments(schema text) RETURNS TABLE (object text, comment text) LANGUAGE sql AS $$
    SELECT substr(o.identity, length($1) + 1), d.description
    FROM pg_description d, pg_identify_object(d.classoid, d.objoid, d.objsubid) o
    WHERE d.classoid = 'pg_class'::regclass AND o.schema IN ($1, $1 || '_private')
$$;
CREATE TABLE test.released AS SELECT * FROM test.comments('forum');
COMMENT ON TABLE forum.goal_metrics IS '@omit';
COMMENT ON COLUMN forum.reports.status IS '@omit';
COMMENT ON VIEW forum.report_cases IS '@omit';

ALTER EXTENSION community_core UPDATE;
SELECT community_core.install_module('forum', 'fresh');
CREATE TABLE test.rewritten AS
SELECT object, fresh.comment AS expected, updated.comment
FROM test.released JOIN test.comments('fresh') AS fresh USING (object) LEFT JOIN test.comments('forum') AS updated USING (object)
WHERE released.comment <> replace(fresh.comment, 'fresh.', 'forum.');

SELECT test.holds(bool_or(object = '.goal_metrics.ranking'), 'the release rewrote other comments too') FROM test.rewritten;
SELECT test.equal(string_agg(concat(object, ' ', comment), ', ' ORDER BY object COLLATE "C"),
                  '.goal_metrics @omit, .report_cases @omit, .reports.status @omit')
FROM test.rewritten WHERE comment IS DISTINCT FROM expected;
