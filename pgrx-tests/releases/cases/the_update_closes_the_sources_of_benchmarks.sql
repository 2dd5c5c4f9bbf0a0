-- release: 0.12.0
-- The sources of two benchmarks are as 0.12.0 created them, and members may read one. The owner has raised k of the module's benchmark.
CREATE TABLE staff AS SELECT n AS id, 100 + 3 * n AS pay, true AS shares FROM generate_series(1, 20) AS n;
ALTER TABLE staff ADD PRIMARY KEY (id), ENABLE ROW LEVEL SECURITY;
CREATE VIEW wages WITH (security_invoker) AS TABLE staff;
SELECT community_core.benchmark_table('public.of_view', 'wages', 'id', 'pay', 'shares');
SELECT pg_get_viewdef('of_view_source') AS current \gset
SELECT 'CREATE OR REPLACE VIEW of_view_source AS ' || regexp_replace(:'current', 'COALESCE\(([a-z_.]+), false\)', '\1') \gexec
SELECT test.holds(pg_get_viewdef('of_view_source') <> :'current');
ALTER VIEW founders.irs_by_group_source RESET (security_invoker);
UPDATE founders.irs_by_group_benchmark SET k = 10;
GRANT SELECT ON staff, wages, of_view_source, of_view_consents TO authenticated;

-- The owner of a third benchmark may no longer create objects in its schema.
SELECT 'CREATE ROLE salaries_owner' WHERE to_regrole('salaries_owner') IS NULL \gexec
CREATE SCHEMA closed;
GRANT USAGE, CREATE ON SCHEMA closed TO salaries_owner;
GRANT USAGE ON SCHEMA community_core TO salaries_owner;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO salaries_owner;
SET ROLE salaries_owner;
CREATE TABLE closed.staff (id integer PRIMARY KEY, pay integer, shares boolean);
CREATE VIEW closed.wages WITH (security_invoker) AS TABLE closed.staff;
SELECT community_core.benchmark_table('closed.pay', 'closed.wages', 'id', 'pay', 'shares');
SELECT 'CREATE OR REPLACE VIEW closed.pay_source AS ' || regexp_replace(pg_get_viewdef('closed.pay_source'), 'COALESCE\(([a-z_.]+), false\)', '\1') \gexec
RESET ROLE;
REVOKE CREATE ON SCHEMA closed FROM salaries_owner;

-- The owner of a fourth has no grant on the extension.
SELECT 'CREATE ROLE payroll_owner' WHERE to_regrole('payroll_owner') IS NULL \gexec
GRANT CREATE ON SCHEMA public TO payroll_owner;
CREATE TABLE payroll (LIKE staff INCLUDING INDEXES);
SELECT community_core.benchmark_table('public.handed_over', 'payroll', 'id', 'pay', 'shares');
ALTER TABLE payroll OWNER TO payroll_owner;
ALTER VIEW handed_over_source RESET (security_invoker);

ALTER EXTENSION community_core UPDATE;
SELECT test.equal(reloptions, '{security_invoker=true}') FROM pg_class WHERE oid = 'handed_over_source'::regclass;
SELECT test.equal(reloptions, '{security_invoker=true}') FROM pg_class WHERE oid = 'closed.pay_source'::regclass;
SELECT test.equal(array_agg(reloptions[1]), '{security_invoker=true,security_invoker=true}') FROM pg_class WHERE relname IN ('of_view_source', 'irs_by_group_source');
SELECT test.equal(pg_get_viewdef('of_view_source'), :'current'), test.equal(k, 10, 'k') FROM founders.irs_by_group_benchmark;
SELECT test.equal(contributors, 20, 'published people') FROM of_view;
SET ROLE authenticated;
SELECT test.equal(count(*), 0, 'values that a member reads') FROM of_view_source;
