-- modules: none
-- slow
-- The call is repeated with another value, first with blocks and then with the option brackets.
\ir ../salaries.sql
\set run 'psql -qX -o /dev/null 2>&1 -c "SET client_min_messages = notice" -c'
\set bonus 'salary + CASE WHEN id = 7 THEN 9000 ELSE 0 END'
SELECT publish();
\set said `:run "SELECT publish('salary * 1', 'shares AND id > 0')"`
SELECT test.equal(:'said', '', 'another expression for the same values');
\set dry `:run "SELECT publish(':bonus', dry_run => true)"`
\set real `:run "SELECT publish(':bonus')"`
SELECT test.holds(said ~ 'benchmark public.pay keeps the former values, or hides their groups, for a month or longer', said) FROM unnest(ARRAY[:'dry', :'real']) AS said;
\set dry `:run "SELECT publish(dimensions => '{city}', dry_run => true)"`
\set real `:run "SELECT publish(dimensions => '{city}')"`
SELECT test.holds(said ~ 'cooldown' AND said !~ 'former values', said) FROM unnest(ARRAY[:'dry', :'real']) AS said;

SELECT community_core.drop_benchmark('pay'), community_core.forget_rules('users');
BEGIN;
SELECT publish();
SELECT community_core.set_option('pay', 'brackets', '{40000,55000,70000,85000,110000}');
COMMIT;
\set said `:run "SELECT publish(dimensions => '{city}', dry_run => true), publish(dimensions => '{city}')"`
SELECT test.holds(:'said' !~ 'WARNING|NOTICE[^\n]*cooldown', :'said'), test.equal(max(contributors), 60) FROM pay;
\set dry `:run "SELECT publish('salary + 2000', dimensions => '{city}', dry_run => true)"`
\set real `:run "SELECT publish('salary + 2000', dimensions => '{city}')"`
SELECT test.holds(:'dry' ~ 'WARNING: +this change would start a cooldown', :'dry'), test.holds(:'real' ~ 'other brackets.*cooldown', :'real');
\set said `:run "SELECT publish('salary + 2000', dimensions => '{city}')"`
SELECT test.holds(:'said' !~ 'WARNING|other brackets', 'the value is kept: ' || :'said');
