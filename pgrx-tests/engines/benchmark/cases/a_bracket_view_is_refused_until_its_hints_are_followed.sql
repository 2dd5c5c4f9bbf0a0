-- modules: none
-- slow
-- The edges change, the table forces its policies, and the column is published twice.
\ir ../brackets.sql
\set run 'psql -qX -o /dev/null 2>&1 -c'
\set said `:run "SELECT brackets(), brackets('{40000.0,55000,70000,85000,1e5}')"`
SELECT test.equal(:'said', '', 'a first and a repeated call');
SELECT test.fails($$SELECT brackets('{40000,56000,70000,85000,100000}')$$, '22023', 'split a bracket.*DROP VIEW public.ranges');
SELECT test.equal(brackets('{40000,70000,100000}'), '{"included": 60}', 'merged brackets');
SELECT test.fails('SELECT brackets()', '22023', 'split a bracket');
DROP VIEW ranges;

ALTER TABLE users ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
BEGIN;
SELECT test.equal(publish(), '{"included": 60}', 'a benchmark reads all rows');
ROLLBACK;
\set said `:run "SELECT brackets()"`
SELECT test.holds(:'said' ~ 'ERROR.*forces row-level security', :'said');
SELECT substring(:'said', 'HINT: +Only if .*, run: ([^\n]*)') \gexec
\set said `:run "SELECT brackets()"`
SELECT test.equal(:'said', '', 'the hint ends the refusal');
BEGIN;
ALTER TABLE users FORCE ROW LEVEL SECURITY;
SELECT brackets();
SELECT test.equal(count(*), 1, 'an existing view is reported') FROM warnings WHERE detail ~ 'forces row-level security';
CREATE POLICY owner_reads_all ON users TO salaries_owner USING (true);
SELECT test.equal(count(*), 0, 'with a policy for the owner') FROM warnings;
ROLLBACK;

SELECT test.fails($$SELECT brackets(name => 'twin')$$, '42710', 'twin publishes the same column as public.ranges'),
       test.fails('SELECT publish()', '42710', 'pay publishes the same column as public.ranges');
DROP VIEW ranges;
SELECT publish();
SELECT test.fails('SELECT brackets()', '42710', 'ranges publishes the same column as public.pay');
\set said `:run "SELECT brackets('{0,15,30,45,60}', value => 'id', consent => 'salary > 0'); DROP VIEW ranges"`
SELECT test.equal(:'said', '', 'only the consent reads the salary'), test.equal(count(*), 0, 'warnings') FROM warnings;

SELECT community_core.drop_benchmark('pay');
SELECT test.fails('SELECT brackets()', '55000', 'last 30 days.*forget_rules');
SELECT community_core.forget_rules('users');
SELECT test.equal(brackets(), '{"included": 60}');
