-- modules: none
-- The edges change or do not fit, the table forces its policies, and the column is published twice.
\ir ../brackets.sql
\set run 'psql -qX -o /dev/null 2>&1 -c'
\set said `:run "SELECT brackets(), brackets('{40000.0,55000,70000,85000,1e5}')"`
SELECT test.equal(:'said', '', 'a first and a repeated call');
\set said `:run "SELECT brackets('{40000,56000,70000,85000,100000}')"`
SELECT test.holds(:'said' ~ 'WARNING:  the edges of public.ranges have changed', :'said');

\set said `:run "DROP VIEW ranges; SELECT brackets('{40,55,70,85,100}')"`
SELECT test.holds(:'said' ~ 'inaccurate', 'edges in the wrong unit');
\set said `:run "DROP VIEW ranges; SELECT brackets('{25000,50000,100000,200000}', consent => 'false')"`
SELECT test.holds(:'said' ~ 'inaccurate', 'doubling edges, before anybody consents');
\set said `:run "DROP VIEW ranges; SELECT brackets('{32000,48000,72000,108000}'); DROP VIEW ranges"`
SELECT test.equal(:'said', '', 'each edge is 1.5 times the previous one');

ALTER TABLE users ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
\set said `:run "SELECT brackets()"`
SELECT test.holds(:'said' ~ 'forces row-level security', :'said');
SELECT substring(:'said', 'HINT: +Only if .*, run: (.*)') \gexec
\set said `:run "SELECT brackets()"`
SELECT test.equal(:'said', '', 'the hint ends the warning');

-- The owner has no table with the extension's triggers yet.
\set said `:run "SELECT brackets(name => 'twin')"`
SELECT test.holds(:'said' ~ 'twin publishes the same column as public.ranges', :'said');
SELECT test.equal(array_agg(object ORDER BY object), '{public.ranges,public.twin}') FROM warnings;
DROP VIEW twin;

\set said `:run "SELECT publish(); SELECT brackets()"`
SELECT test.holds(:'said' ~ 'pay publishes the same column as public.ranges.*ranges publishes the same column as public.pay', :'said');
SELECT test.equal(array_agg(object ORDER BY object), '{public.pay,public.ranges}') FROM warnings;
\set said `:run "DROP VIEW ranges; SELECT brackets('{0,15,30,45,60}', value => 'id', consent => 'salary > 0')"`
SELECT test.equal(:'said', '', 'only the consent reads the salary'), test.equal(count(*), 0, 'warnings') FROM warnings;
