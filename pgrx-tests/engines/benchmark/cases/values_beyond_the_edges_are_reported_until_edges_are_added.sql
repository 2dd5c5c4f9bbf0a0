-- modules: none
-- One of the five users of a small city earns far more than the top edge, which hardly moves the total.
\ir ../brackets.sql
\set run 'psql -qX -o /dev/null 2>&1 -c'
\set narrow '{40000,55000,70000,85000,100000}'
\set wide '{40000,55000,70000,85000,100000,150000,220000}'
UPDATE users SET city = 'small' WHERE id > 55;
UPDATE users SET salary = 110000 WHERE id = 60;
\set said `:run "SELECT brackets(':narrow'); DROP VIEW ranges"`
SELECT test.equal(:'said', '', 'a value slightly beyond the edges');
UPDATE users SET salary = 200000 WHERE id = 60;
\set said `:run "SELECT brackets(':narrow'); DROP VIEW ranges"`
SELECT test.holds(:'said' ~ 'WARNING.*inaccurate', :'said');
\set said `:run "SELECT brackets(':narrow', k => 6); DROP VIEW ranges; SELECT brackets(':wide'); DROP VIEW ranges"`
SELECT test.equal(:'said', '', 'a group that is not published, and further edges');

\set said `:run "SELECT publish(dimensions => '{city}', maximum => 220000); SELECT community_core.set_option('pay', 'brackets', ':narrow')"`
SELECT test.holds(:'said' ~ 'WARNING: +the brackets of benchmark public.pay give inaccurate', :'said');
SELECT test.equal(string_agg(concat_ws(' ', check_name, level, value), ', '), 'benchmark_accuracy warn 1') FROM warnings;
\set said `:run "SELECT community_core.refresh_benchmark('pay', full => true)"`
SELECT test.holds(:'said' ~ 'WARNING.*beyond the edges' AND :'said' !~ 'small', :'said');
SET client_min_messages = error;
SELECT community_core.set_option('pay', 'brackets', :'wide');
SELECT test.equal(count(*), 0, 'warnings with further edges') FROM warnings;

UPDATE users SET salary = 1000 + id WHERE id <= 40;
SELECT test.equal(count(*), 1, 'warnings for values below the edges') FROM warnings;
