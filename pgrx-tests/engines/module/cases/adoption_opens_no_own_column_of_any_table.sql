-- modules: all
-- slow
\ir ../access.sql
SET client_min_messages = error;
CREATE TABLE test.tables AS SELECT schema, test.add_own_columns(schema) AS name FROM community_core.modules() WHERE schema <> 'auth';
SELECT test.holds(count(*) > 100 AND count(DISTINCT schema) = 5) FROM test.tables;
CREATE VIEW test.now AS SELECT * FROM (SELECT DISTINCT schema FROM test.tables) t, test.access(schema::regnamespace)
WHERE schema || '.' || relation IN (SELECT name FROM test.tables);
SELECT format('CALL test.disown(%L, %L)', schema, array_agg(name)) FROM test.tables GROUP BY schema \gexec
CREATE TABLE test.before AS TABLE test.now;

SELECT DISTINCT format('SELECT community_core.install_module(%L)', schema) FROM test.tables \gexec
SELECT test.equal(string_agg(t::text, ', '), NULL, 'no access is new') FROM (TABLE test.now EXCEPT TABLE test.before) t;
SELECT test.equal(string_agg(t::text, ', '), NULL, 'no access is lost') FROM (TABLE test.before EXCEPT TABLE test.now) t;
SELECT test.equal(string_agg(DISTINCT view_name, ', '), NULL) FROM information_schema.view_column_usage WHERE column_name LIKE 'own\_%';
SELECT test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module() v;
SELECT test.holds(every(has_table_privilege('service_role', name, 'SELECT'))) FROM test.tables;
SELECT test.holds(NOT has_function_privilege('authenticated', name, 'EXECUTE'), name || ' would pass by the own policies')
FROM unnest('{forum.search_forum, forum.search_resources, forum.download_resource}'::regproc[]) AS name;

-- A trigger function that walks through a row's columns either copies only chosen ones, or is listed with its log in COPYING of usage.rs.
SELECT test.equal(string_agg(DISTINCT proname, ' '),
                  'emit_content_event emit_row_event keep_donation log_admin_change record_profile_change record_staff_action')
FROM pg_proc WHERE prosrc ~ 'to_jsonb\((NEW|OLD)\)' AND prosrc ~ 'jsonb_(each|object_keys)';
