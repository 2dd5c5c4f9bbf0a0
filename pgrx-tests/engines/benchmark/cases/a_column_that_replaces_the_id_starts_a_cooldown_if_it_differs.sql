-- modules: none
-- slow
-- Migrations move a benchmark to another id column of the same table: first to copies, and then to other numbers.
\ir ../salaries.sql
SET client_min_messages = error;
SELECT publish();
UPDATE users SET shares = false WHERE id = 1;
ALTER TABLE users ADD copy integer UNIQUE, ADD wide bigint UNIQUE, ADD other integer UNIQUE;
UPDATE users SET copy = id, wide = id, other = 61 - id;
\set unchanged '{"included": 55, "no consent": 1, "in cooldown": 4}'

SELECT test.equal(jsonb_object_agg(state, people), :'unchanged', 'a copy under another name')
FROM community_core.benchmark_table('pay', 'users', 'copy', 'salary', 'shares');
SELECT test.equal(publish(), :'unchanged', 'the first column again');

BEGIN;
ALTER TABLE users RENAME id TO narrow;
ALTER TABLE users RENAME wide TO id;
SELECT test.equal(publish(), :'unchanged', 'a copy that takes the name');
COMMIT;

\set swap 'ALTER TABLE users RENAME id TO wide; ALTER TABLE users RENAME other TO id;'
\set said `psql -qX -c "BEGIN; :swap SELECT publish(dry_run => true); ROLLBACK" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +this change would start a cooldown', :'said');
BEGIN;
:swap
SELECT test.equal(publish(), '{"no consent": 1, "in cooldown": 59}', 'other numbers that take the name');
COMMIT;
SELECT test.equal(count(*), 0, 'published groups') FROM pay;

-- No block is left, but another change would begin the 30 days again.
\set said `psql -qX -c "SELECT community_core.benchmark_table('pay', 'users', 'copy', 'salary', 'shares', dry_run => true)" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +this change would start a cooldown', :'said');
