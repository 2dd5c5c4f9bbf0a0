-- modules: founders,forum,tenancy
-- slow
\ir ../../../support/all_modules_if_long.sql
\ir ../access.sql
SET client_min_messages = error;
CREATE TABLE test.modules AS SELECT schema FROM community_core.modules() WHERE schema <> 'auth';
CREATE TABLE test.opened AS
SELECT DISTINCT schema || '.' || relation AS name FROM test.modules, test.access(schema::regnamespace);
SELECT test.holds(count(*) > test.short_or_long(25, 80)) FROM test.opened;
-- The tables keep their row security.
SELECT format('SELECT community_core.remove_module(%L)', schema) FROM test.modules \gexec
DELETE FROM community_state.module WHERE schema <> 'auth';
ALTER TABLE forum.last_visits DISABLE ROW LEVEL SECURITY;

SELECT format('SELECT community_core.install_module(%L)', schema) FROM test.modules \gexec
SELECT test.equal(string_agg(DISTINCT schema || '.' || relation, ', '), 'forum.last_visits', 'tables that the adoption opened')
FROM test.modules, test.access(schema::regnamespace) WHERE way ~ 'policy';

-- Releases before 0.14.0 opened such tables, and they stay open.
UPDATE community_state.module_object SET name = 'given' WHERE (origin, kind, name) = ('before', 'access', 'withheld');
\set said `psql -qXAt -c "SELECT community_core.install_module('forum')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +table forum.community_posts had row security', :'said');
SELECT format('SELECT community_core.install_module(%L)', schema) FROM test.modules WHERE schema <> 'forum' \gexec
CREATE VIEW test.named AS SELECT * FROM community_core.status() WHERE check_name = 'module_access' AND level = 'warn';
SELECT test.equal(string_agg(name, ', '), 'forum.last_visits') FROM (TABLE test.opened EXCEPT SELECT object FROM test.named) t;

SELECT hint FROM test.named WHERE object = 'forum.community_posts' \gexec
SELECT community_core.set_option('forum.reports', 'module_access', 'on');
SELECT test.equal(count(*), 0) FROM test.named WHERE object IN ('forum.community_posts', 'forum.reports');
SELECT test.equal(count(*), 0) FROM test.access('forum') WHERE relation = 'community_posts' AND way ~ 'policy';
