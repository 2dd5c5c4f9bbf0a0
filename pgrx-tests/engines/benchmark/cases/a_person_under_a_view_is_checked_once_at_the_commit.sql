-- modules: none
-- slow
-- A view averages each user's orders, and reads the consent through the profile. Each block has five people.
\ir ../../../support/race.sql
GRANT ALL ON test.other TO PUBLIC;
\ir ../shop.sql
SELECT define($$
    SELECT p.user_id AS id, avg(total) AS amount, EXISTS (SELECT FROM consents WHERE profile_id = p.id AND NOT is_revoked) AS agrees, 1 AS place
    FROM profiles p JOIN orders o ON o.user_id = p.user_id GROUP BY p.id$$);
SELECT test.equal(publish(), '{"included": 40}');
GRANT ALL ON consents TO authenticated;
GRANT SELECT ON figures TO authenticated;

BEGIN;
DELETE FROM consents WHERE profile_id = 7;
INSERT INTO consents VALUES (7);
COMMIT;
SELECT test.equal(published(), 40, 'a renewed consent is no withdrawal');
DELETE FROM orders WHERE id <= 40;
SELECT community_core.refresh_benchmark('figures');
SELECT test.equal(published(), 40, 'deleting one of two orders is a change');
UPDATE profiles SET town = 'elsewhere';
SELECT test.equal(count(*), 0, 'people queued for a column that the view does not read') FROM figures_queue;

BEGIN;
SAVEPOINT before_withdrawal;
UPDATE consents SET is_revoked = true WHERE profile_id = 7;
SELECT test.equal(published(), 35, 'a transaction sees its own withdrawal');
ROLLBACK TO before_withdrawal;
COMMIT;
SELECT test.equal(published(), 40, 'a rolled-back withdrawal'), test.equal(count(*), 0, 'queued people') FROM figures_queue;

BEGIN;
SELECT test.be(1);
UPDATE consents SET is_revoked = true WHERE profile_id = 7;
SAVEPOINT before_reading;
SELECT test.equal(published(), 0, 'a member who has not committed sees no total');
ROLLBACK TO before_reading;
SELECT test.equal(published(), 0, 'the same after the check was rolled back');
ROLLBACK TO before_reading;
COMMIT;
SELECT test.equal(published(), 35, 'the withdrawal outlasts its rolled-back check');
SELECT test.be('none');
SET ROLE shop_owner;
SELECT test.equal(array_agg(subject), '{34}'::bigint[], 'the user of profile 7') FROM figures_withdrawn;
CALL let_a_month_pass();
UPDATE consents SET is_revoked = false;
CALL let_a_month_pass();
SELECT test.equal(published(), 40);

-- Two transactions each delete one of a person's two consents. The second to commit has an older snapshot.
INSERT INTO consents VALUES (7, NULL), (7, false);
SELECT min(ctid) AS one, max(ctid) AS another FROM consents WHERE profile_id = 7 AND NOT is_revoked \gset
BEGIN ISOLATION LEVEL REPEATABLE READ;
DELETE FROM consents WHERE ctid = :'one';
SELECT test.dblink_exec('other', format('DELETE FROM consents WHERE ctid = %L', :'another'));
COMMIT;
SELECT test.equal(published(), 35, 'a consent that two transactions end together');
INSERT INTO consents VALUES (7);
CALL let_a_month_pass();

-- The same at one moment: a lock on the queue stops each commit after its check. The second time, one of the transactions
-- also adds more people than it can lock one by one.
RESET ROLE;
SELECT test.dblink_connect('third', format('dbname=%s user=%s host=%s port=%s', current_database(), current_user, :'HOST', :'PORT'));
SET ROLE shop_owner;
\set newcomers 0
\ir ../joint_withdrawal.sql
\set newcomers 60
\ir ../joint_withdrawal.sql

-- One person's 2,000 inserts, and 2,000 for everybody, each read the orders about once.
SELECT pg_stat_force_next_flush();
SELECT seq_tup_read + idx_tup_fetch AS earlier FROM pg_stat_user_tables WHERE relname = 'orders' \gset
INSERT INTO orders SELECT 1000 + n, 7, 200 FROM generate_series(1, 2000) AS n;
INSERT INTO orders SELECT 5000 + n, 1 + n % 40, 150 + n % 40 FROM generate_series(1, 2000) AS n;
SELECT pg_stat_force_next_flush();
SELECT test.holds(seq_tup_read + idx_tup_fetch - :earlier BETWEEN 4000 AND 20000, format('%s rows were read', seq_tup_read + idx_tup_fetch - :earlier))
FROM pg_stat_user_tables WHERE relname = 'orders';
SELECT test.equal(count(*), 41, 'queued people'), test.equal(published(), 40) FROM figures_queue;

DELETE FROM orders WHERE user_id = 7;
SELECT test.equal(published(), 35, 'a person without orders has no value');
TRUNCATE consents;
SELECT test.equal(published(), 0, 'TRUNCATE hides everything');
