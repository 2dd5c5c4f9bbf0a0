-- modules: founders,forum,spaces
-- Some views of the modules keep their owner's privileges, so row-level security does not limit a grant on them.
-- status() reports each such grant that the module did not make.
CREATE VIEW test.reported AS SELECT detail FROM community_core.status() WHERE check_name = 'grant' AND level <> 'ok';
SELECT test.equal(count(*), 0, 'findings of a new installation') FROM test.reported;

CREATE TABLE test.views AS
SELECT c.oid::regclass AS view FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
JOIN community_state.module m ON n.nspname IN (m.schema, m.schema || '_private')
WHERE c.relkind = 'v' AND coalesce(c.reloptions::text, '') !~ 'security_invoker' AND NOT has_table_privilege('anon', c.oid, 'SELECT');
SELECT test.holds(count(*) >= 3, 'there are such views') FROM test.views;

SELECT format('GRANT SELECT ON %s TO anon', view) FROM test.views \gexec
SELECT string_agg(detail, ', ') AS details FROM test.reported \gset
SELECT test.holds(strpos(:'details', format('SELECT ON %s TO anon', view)) > 0, view::text) FROM test.views;

SELECT format('REVOKE SELECT ON %s FROM anon', view) FROM test.views \gexec
SELECT test.equal(count(*), 0, 'findings after the revocation') FROM test.reported;
