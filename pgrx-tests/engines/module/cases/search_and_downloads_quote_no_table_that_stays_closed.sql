-- modules: forum
-- slow
\ir ../access.sql
SET client_min_messages = error;
SELECT format('CALL test.disown(''forum'', %L)', array_agg(name)) FROM test.add_own_columns('forum') name \gexec
SELECT community_core.install_module('forum');
CREATE VIEW test.callable AS
SELECT array_agg(DISTINCT proname::text) FROM pg_proc
WHERE proname IN ('download_resource', 'search_forum', 'search_resources') AND has_function_privilege('authenticated', oid, 'EXECUTE');
SELECT test.equal((TABLE test.callable), NULL);
SELECT community_core.set_option('forum.community_resources', 'module_access', 'on');
SELECT community_core.set_option('forum.community_posts', 'module_access', 'on');
SELECT test.equal((TABLE test.callable), '{download_resource,search_resources}');
SELECT community_core.set_option('forum.community_post_replies', 'module_access', 'on');
SELECT test.equal((TABLE test.callable), '{download_resource,search_forum,search_resources}');

-- The addresses that moved to resource_files are readable only while community_resources is open too.
CREATE VIEW test.file_policies AS SELECT count(*) FROM test.access('forum') WHERE relation = 'resource_files' AND way ~ 'policy';
SELECT community_core.set_option('forum.resource_files', 'module_access', 'on');
SELECT test.equal((TABLE test.file_policies), 2, 'roles with a policy');
SELECT community_core.set_option('forum.community_resources', 'module_access', 'trusted');
SELECT test.equal((TABLE test.file_policies), 0, 'roles with a policy');
