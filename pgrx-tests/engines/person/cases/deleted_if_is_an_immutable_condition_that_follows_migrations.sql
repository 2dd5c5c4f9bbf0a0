-- modules: none
-- slow
-- The option gets invalid values, is set after a user was marked, and is then renamed, dumped and removed.
\ir ../removal.sql
SELECT test.fails(format($$SELECT set_option('users', 'deleted_if', %L)$$, condition), '22023')
FROM unnest(ARRAY['deleted_at < now()', 'deleted_at', 'true', '', 'id IN (SELECT 1)', 'count(*) > 0', 'deleted_at IS', 'gone', 'id = 1; SELECT 1']) AS condition;

UPDATE users SET deleted_at = now() WHERE id = 9;
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL'), set_option('users', 'is_actor', 'on');
COPY users FROM stdin;
3	cy	2020-01-01
\.
SELECT test.equal(value, 2, 'marked people') FROM status() WHERE check_name = 'erasure_marked';
SELECT test.holds(test.finding('erasure_marked') ~ '2 of 4 people', test.finding('erasure_marked'));
SELECT substring(hint FROM '/\* .*?: (.*?) \*/') FROM status() WHERE check_name = 'erasure_marked' \gexec
SELECT test.equal(test.finding('erasure_marked'), NULL), test.equal(test.logged('name'), 'ada, bob');

ALTER TABLE users RENAME deleted_at TO left_at;
ALTER TABLE users RENAME TO members;
SELECT declare_people('members');
SELECT test.holds(value ~ 'left_at IS NOT NULL', value) FROM options('members') WHERE name = 'deleted_if';
\set said `psql -qXAt -c 'ALTER TABLE members DROP left_at' 2>&1 || true`
SELECT test.holds(:'said' ~ $$ERROR.*HINT.*'deleted_if', NULL$$, :'said');
SELECT test.act_as(2);
UPDATE members SET left_at = now() WHERE id = 1;
SELECT test.be('none');

-- A restored dump has both options, and the waiting person.
\set said `copy=${PGDATABASE}_copy; createdb -T template0 $copy && pg_dump | psql -qX -o /dev/null $copy 2>&1 && psql -qXAt $copy -c 'UPDATE members SET left_at = now() WHERE id = 2' -c 'SELECT FROM test.let_days_pass(7)' -c "SELECT concat('left: ', test.logged('name'), test.actors())" 2>&1; dropdb $copy`
SELECT test.equal(btrim(:'said', E'\n'), 'left: ');

\set said `psql -qXAt -c "SELECT community_core.set_option('members', 'deleted_if', NULL)" 2>&1 || true`
SELECT test.holds(:'said' ~ 'ERROR.*discard.*: 1', :'said');
UPDATE members SET left_at = NULL WHERE id = 1;
SELECT set_option('members', 'deleted_if', NULL);
ALTER TABLE members DROP left_at;
SELECT test.let_days_pass(7);
SELECT test.equal(test.logged('name'), 'ada, bob'), test.equal(ids, NULL), test.equal(has_due_erasures(), false) FROM test.waits;
