-- release: 0.10.0
-- The database has a setting and a bracket view, of which community_state knows nothing. Linkup has
-- adopted magic_links with a column of the application, which needed no confirmation.
\set modules linkup
\ir ../../support/fewer_modules.sql
ALTER DATABASE :"DBNAME" SET community_core.linkup_minimum_age = 21;
CREATE TABLE public.staff (id int PRIMARY KEY, pay int, shares boolean);
\ir ../former_bracket_view.sql
CALL test.create_former_bracket_view('public.pays', 'public.staff', 'pay', 'shares');
DELETE FROM community_state.rule WHERE table_name = 'public.staff';
ALTER TABLE linkup.magic_links ADD used_at timestamptz;
UPDATE community_state.module SET adopted = '{magic_links}' WHERE schema = 'linkup';
INSERT INTO community_state.module_object
SELECT schema, 'before', ordinal, kind, relation, name, definition FROM community_state.module_object
WHERE (schema, origin, relation) = ('linkup', 'module', 'magic_links') AND kind IN ('table', 'column')
UNION ALL VALUES ('linkup', 'before', 9001, 'access', 'magic_links', 'withheld', '');
CREATE VIEW test.access AS
SELECT concat_ws(' ', tablename, policyname, roles, cmd, qual, with_check) FROM pg_policies WHERE schemaname ~ '^linkup'
UNION SELECT concat_ws(' ', relname, unnest(relacl)) FROM pg_class WHERE relnamespace::regnamespace::text ~ '^linkup'
UNION SELECT concat_ws(' ', oid::regprocedure, unnest(proacl)) FROM pg_proc WHERE pronamespace::regnamespace::text ~ '^linkup';
CREATE TABLE test.before AS TABLE test.access;

\set said `psql -qXAt -c "ALTER EXTENSION community_core UPDATE" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING[^\n]*magic_links decides who has access' AND :'said' !~ 'ERROR', :'said');
-- That private function has gained an argument.
SELECT test.equal(string_agg(t::text, ', '), NULL, 'lost policies and grants') FROM (TABLE test.before EXCEPT TABLE test.access) t
WHERE t::text !~ 'linkup_private[.]has_coming_linkup.* postgres=X';
SELECT test.equal(count(*), 0, 'an upgrade only warns') FROM linkup.consume_magic_link('unknown', 'dashboard');
SELECT test.equal(array_agg(name || '=' || value), '{community_core.linkup_minimum_age=21}') FROM community_state.setting;
ALTER TABLE public.staff DROP shares CASCADE;
SELECT test.equal(array_agg(object), '{public.staff}') FROM community_core.status() WHERE check_name = 'rule_lost';
