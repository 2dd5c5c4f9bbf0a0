-- modules: none
-- slow
-- Forty users are published by users.id. The ids of their profiles are the same numbers in another order.
\ir ../shop.sql
\ir ../clock.sql
CREATE FUNCTION move(target regclass, subject text, dry_run boolean DEFAULT false) RETURNS jsonb LANGUAGE sql AS $$
    SELECT jsonb_object_agg(state, people) FROM community_core.benchmark_table('figures', target, subject, 'salary', 'shares', dry_run => dry_run)
$$;
CREATE VIEW joined WITH (security_invoker) AS
SELECT u.id, p.user_id, p.id AS profile_id, salary, shares FROM users u JOIN profiles p ON p.user_id = u.id;
CREATE TABLE pay (user_id integer PRIMARY KEY REFERENCES users, salary integer, shares boolean);
INSERT INTO pay SELECT id, salary, shares FROM users;
SELECT test.equal(move('users', 'id'), '{"included": 40}');

ALTER TABLE users RENAME id TO person;
SELECT test.equal(move('users', 'person'), '{"included": 40}', 'a renamed column');
SELECT test.equal(move('joined', 'id'), '{"included": 40}', 'a view');
SELECT test.equal(move('joined', 'user_id'), '{"included": 40}', 'a column that the view equates');
SELECT test.equal(move('pay', 'user_id'), '{"included": 40}', 'a foreign key');
SELECT test.equal(move('users', 'person'), '{"included": 40}', 'the column that it references');

\set said `psql -qX -c "SELECT move('joined', 'profile_id', dry_run => true)" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +this change would start a cooldown', :'said');
\set said `psql -qXAt -c "SET client_min_messages = notice" -c "SELECT move('joined', 'profile_id')" 2>&1`
SELECT test.holds(:'said' ~ 'identifies people by another column.*"in cooldown": 40', :'said');
CALL refresh('29 days');
SELECT test.equal(published(), 0, 'published on day 29');
CALL refresh('2 days');
SELECT test.equal(published(), 40, 'published on day 31');

-- The source is dropped for a migration, and the new ids are in the same table.
SELECT move('users', 'person');
CALL refresh('31 days');
SELECT test.equal(published(), 40);
UPDATE users SET shares = false WHERE person = 1;
BEGIN;
DROP VIEW figures_source;
SELECT test.equal(move('users', 'settings_id'), '{"no consent": 1, "in cooldown": 39}');
COMMIT;
