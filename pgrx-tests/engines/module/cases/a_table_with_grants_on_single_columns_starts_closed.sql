-- Members may use only some columns of a table that has no column of the application's own. The
-- slow
-- module's grant on the whole table waits for the option module_access.
\ir ../ordinary_owner.sql
CREATE SCHEMA board;
CREATE TABLE board.community_posts (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), author_id uuid NOT NULL, content text NOT NULL);
GRANT USAGE ON SCHEMA board TO anon;
CREATE TEMP TABLE plan (effect text, kind text, relation text, name text, detail text);

SELECT 'SAVEPOINT granted', format('GRANT %s ON board.community_posts TO %s', privilege, role),
       format($$SELECT test.equal(count(*), %s, %L) FROM community_core.plan_module('forum', 'board')
                WHERE effect = 'warn' AND detail ~ 'grants on single columns'$$, closes::int, role),
       'ROLLBACK TO granted'
FROM (VALUES ('UPDATE (content)', 'PUBLIC', true), ('SELECT (id)', :'reader', false)) AS grants (privilege, role, closes) \gexec

GRANT SELECT (id) ON board.community_posts TO authenticated;
INSERT INTO plan SELECT * FROM community_core.plan_module('forum', 'board');
SELECT test.equal(array_agg(name ORDER BY name), '{USAGE to authenticated, USAGE to service_role}') FROM plan WHERE kind = 'schema grant';
SELECT community_core.install_module('forum', 'board');
SELECT test.holds(NOT has_column_privilege('authenticated', 'board.community_posts', 'content', 'SELECT'), 'the table is closed');
SELECT test.equal(count(*), 0, 'grants on the schema in a repair') FROM community_core.plan_module('forum', 'board') WHERE kind = 'schema grant';

SELECT substring(detail FROM 'run (SELECT .*)') FROM plan WHERE detail ~ 'grants on single columns \(id\)' \gexec
SELECT test.holds(has_table_privilege('authenticated', 'board.community_posts', 'SELECT'), 'the call in the warning opens the table');

-- Releases before 0.13.0 opened such a table without the option, and stored that as "given".
CREATE TEMP VIEW reported AS SELECT hint FROM community_core.status()
WHERE (check_name, level) = ('module_access', 'warn') AND detail ~ 'had grants on single columns';
SELECT test.equal(count(*), 0, 'warnings after the owner has opened the table') FROM reported;
UPDATE community_state.module_object SET name = 'given' WHERE (schema, kind, relation) = ('board', 'access', 'community_posts');
SELECT test.equal(count(*), 1, 'warnings about a table that an older release opened') FROM reported;
SELECT hint FROM reported \gexec
SELECT test.equal(count(*), 0, 'warnings after the hint') FROM reported;
SELECT test.equal(array_agg(attname::text), '{id}', 'readable columns after the hint') FROM pg_attribute
WHERE attrelid = 'board.community_posts'::regclass AND has_column_privilege('authenticated', attrelid, attnum, 'SELECT');
ROLLBACK;
