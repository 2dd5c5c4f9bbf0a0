-- modules: none
-- slow
\ir ../../ddl/session.sql
\ir ../salaries.sql
SELECT publish();
CREATE VIEW everything AS SELECT (SELECT count(*) FROM pg_class) AS relations, ARRAY(SELECT p::text FROM pay_people AS p) AS people;
SELECT md5(everything::text) AS before FROM everything \gset

SELECT test.dblink_exec('BEGIN; UPDATE users SET shares = false WHERE id = 1');
SET lock_timeout = '5s';
SELECT test.equal(publish(maximum => 80000, dry_run => true), '{"included": 40, "outside the range": 20}');
SELECT test.dblink_exec('ROLLBACK');

\set unchanged `psql -qX -o /dev/null -c "SELECT publish(dry_run => true)" 2>&1`
\set other_range `psql -qX -c "SELECT publish(maximum => 80000, dry_run => true)" 2>&1`
\set other_groups `psql -qX -c "SELECT publish(dimensions => '{city}', dry_run => true)" 2>&1`
\set fewer_people `psql -qX -c "SELECT publish(consent => 'id > 1', dry_run => true)" 2>&1`
SELECT test.equal(:'unchanged', '');
SELECT test.holds(said ~ 'WARNING: +this change would start a cooldown', said)
FROM unnest(ARRAY[:'other_range', :'other_groups', :'fewer_people']) AS said;
SELECT test.equal(md5(everything::text), :'before') FROM everything;
