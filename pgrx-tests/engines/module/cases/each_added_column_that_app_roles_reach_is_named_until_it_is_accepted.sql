-- modules: all
-- slow
\ir ../access.sql
CREATE VIEW test.named AS SELECT * FROM community_core.status() WHERE check_name = 'module_access';
SELECT test.equal(count(*), 0) FROM test.named;
SELECT community_core.set_option('forum.last_visits', 'module_access', 'on');
SELECT test.add_own_columns(schema) FROM community_core.modules() WHERE schema <> 'auth';
CREATE TABLE test.status AS TABLE test.named;
SELECT test.equal(string_agg(DISTINCT schema || '.' || relation, ', '), 'forum.last_visits')
FROM community_core.modules(), test.access(schema::regnamespace)
WHERE way ~ 'own_private' AND schema || '.' || relation NOT IN (SELECT object FROM test.status WHERE level = 'warn' AND detail ~ 'own_private');
SELECT test.holds(max(detail) ~ 'anon can read own_.*authenticated can read own_.*authenticated can write own_' AND max(detail) !~ 'anon can write')
FROM test.status WHERE object = 'spaces.profiles';
SELECT test.equal(count(*), 0, 'the module opens no founders.milestones') FROM test.status WHERE object = 'founders.milestones';
SELECT test.holds(every(hint ~ 'separate table' AND hint !~ 'protect_columns')) FROM test.status;

SELECT hint FROM test.status \gexec
SELECT test.holds(count(*) > 0, 'the unchanged hint accepts nothing') FROM test.status;
SELECT substring(hint FROM 'the others: (.*) \*/') FROM test.status \gexec
SELECT community_core.install_module('tenancy');
SELECT test.equal(count(*), 0) FROM test.named;
SELECT test.equal(max(value || ' ' || is_set), 'on true') FROM community_core.options('tenancy.profiles') WHERE name = 'module_access';
SELECT test.fails($$SELECT community_core.set_option('tenancy.profiles', 'module_access', 'off')$$, '22023', 'separate table');
SELECT community_core.set_option('tenancy.profiles', 'module_access', NULL);
SELECT test.equal(string_agg(object, ', '), 'tenancy.profiles') FROM test.named;
