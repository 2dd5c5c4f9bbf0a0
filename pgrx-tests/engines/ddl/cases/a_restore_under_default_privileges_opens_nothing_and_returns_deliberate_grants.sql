-- modules: none
-- slow
CREATE SCHEMA app;
ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO anon, authenticated, service_role;
SET search_path = app, community_core;
CREATE TABLE consent_preferences (user_id int, category text, enabled boolean);
CREATE TABLE salaries (subject int PRIMARY KEY, value int, observed_at timestamptz DEFAULT now());
CREATE TABLE choices (a int NOT NULL, b int NOT NULL, yes boolean, UNIQUE (a, b));
CREATE TABLE matches (a int, b int, UNIQUE (a, b), CHECK (a < b));
SELECT create_benchmark('pay', 'TABLE salaries', minimum => 0, maximum => 100), audit_changes('salaries'),
       create_retention_policy('salaries', 'observed_at', '1 year', 'delete'), create_mutual_choice('choices', '{}', 'a', 'b', 'yes', 'matches');
GRANT SELECT ON audit_log, pay TO authenticated;
CREATE VIEW public.grants AS SELECT table_name::text, grantee::text, privilege_type::text FROM information_schema.table_privileges WHERE table_schema = 'app';
CREATE TABLE public.dumped AS TABLE public.grants;
SELECT test.equal(count(*), 0) FROM public.dumped WHERE grantee = 'anon' AND table_name IN ('audit_log', 'pay_source');

\set restored `f=$(mktemp); pg_dump -Fc -n app -f "$f" && pg_restore --clean -e -j 2 -d "$PGDATABASE" "$f"; echo $?; rm "$f"`
SELECT test.equal(:restored, 0);
SELECT test.equal(string_agg(DISTINCT table_name || ' to ' || grantee, ', '), NULL, 'opened') FROM (TABLE public.grants EXCEPT TABLE public.dumped) g;
SELECT test.equal(string_agg(DISTINCT table_name || ' to ' || grantee, ', '), NULL, 'lost') FROM (TABLE public.dumped EXCEPT TABLE public.grants) g;
