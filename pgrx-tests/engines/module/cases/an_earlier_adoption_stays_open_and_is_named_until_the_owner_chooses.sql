-- release: 0.5.0
-- slow
-- The registry as 0.5.0 left it after adopting two tables, each with a column of its own.
ALTER TABLE forum.community_posts ADD author_ip inet;
ALTER TABLE tenancy.customers ADD margin numeric;
UPDATE community_state.module m SET adopted = ARRAY[t.name]
FROM (VALUES ('forum', 'community_posts'), ('tenancy', 'customers')) AS t (schema, name) WHERE m.schema = t.schema;
INSERT INTO community_state.module_object
SELECT schema, 'before', ordinal, kind, relation, name, definition FROM community_state.module_object JOIN community_state.module USING (schema)
WHERE origin = 'module' AND relation = ANY (adopted) AND kind IN ('table', 'column');

\set said `psql -qXAt -c "ALTER EXTENSION community_core UPDATE" 2>&1`
SELECT test.holds(:'said' ~ $$WARNING[^\n]*author_ip[^\n]*'off'[^\n]*'on'$$ AND :'said' !~ 'ERROR', :'said');
SET client_min_messages = error;
SELECT community_core.install_module('forum');
SELECT test.holds(has_function_privilege('authenticated', 'forum.search_posts'::regproc, 'EXECUTE'));
-- The stored database has an added column there.
SELECT community_core.set_option('founders.cohorts', 'module_access', 'on');
CREATE TABLE test.status AS SELECT * FROM community_core.status();
SELECT test.equal(string_agg(level || ' ' || substring(detail FROM 'columns (\w+) of'), ', '), 'warn author_ip, warn margin')
FROM test.status WHERE check_name = 'module_access';
SELECT test.equal(count(*), 3) FROM test.status WHERE check_name ~ '^migration' AND object = 'forum migration';

SELECT CASE WHEN object ~ '^forum' THEN hint ELSE split_part(hint, 'accept it: ', 2) END FROM test.status WHERE check_name = 'module_access' \gexec
SELECT test.equal(count(*), 0) FROM community_core.status() WHERE check_name = 'module_access';
SELECT test.holds(has_table_privilege('authenticated', 'tenancy.customers', 'SELECT'));
SELECT test.be(1);
SELECT test.fails($$SELECT author_ip FROM forum.search_posts('x')$$, '42501'), test.fails('SELECT author_ip FROM forum.community_posts', '42501');
