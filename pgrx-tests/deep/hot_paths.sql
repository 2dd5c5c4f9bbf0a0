-- Writes through each engine of hot_tables.sql: single rows and many, TOAST, savepoints, errors, two-phase commit and migrations.
SET search_path = public, community_core;
SET request.jwt.claims = '{"sub": "1"}';
SET work_mem = '64kB';
INSERT INTO users SELECT n, format(' u%s@example.org', n), 50 + n, 'team ' || n % 2 FROM generate_series(1, 24) AS n;
INSERT INTO topics VALUES (1), (2), (3);
INSERT INTO replies (topic_id, user_id, body, stars) SELECT 1 + n % 2, 1 + n % 24, repeat('x', 200), n % 5 FROM generate_series(1, 400) AS n;
INSERT INTO replies (topic_id, user_id, body) SELECT 3, 2, string_agg(md5(n::text), '') FROM generate_series(1, 500) AS n;
-- Seven runs of a statement reach its generic plan.
SELECT format('INSERT INTO likes VALUES (401, %s)', n), format('UPDATE replies SET stars = %s, body = body || %L WHERE id = 401', n, '')
FROM generate_series(1, 7) AS n \gexec
UPDATE likes SET day = day + 10 WHERE day < 3;
INSERT INTO likes VALUES (401, 7), (999, 1) ON CONFLICT (reply_id, day) DO UPDATE SET day = 8;
SELECT test.equal(likes, 7) FROM users WHERE id = 2;

BEGIN;
INSERT INTO likes SELECT id, 0 FROM replies;
SAVEPOINT undone;
TRUNCATE likes;
ROLLBACK TO undone;
SET CONSTRAINTS ALL IMMEDIATE;
SELECT test.fails('INSERT INTO replies (topic_id) SELECT 1 FROM generate_series(1, 700)', '23514');
PREPARE TRANSACTION 'likes';
COMMIT PREPARED 'likes';

SET ROLE authenticated;
UPDATE replies SET at = 'epoch', likes = 99 WHERE id = 1 RETURNING test.holds(at <> 'epoch' AND likes = 1);
SELECT test.fails('UPDATE replies SET user_id = 3 WHERE id = 1', '42501');
RESET ROLE;

SELECT set_option('audit_log', 'compact_seals', 'on');

-- The caches of this session now describe former tables.
ALTER TABLE replies ADD mood text DEFAULT 'calm', DROP extra;
ALTER TABLE replies RENAME stars TO points;
UPDATE replies SET points = 9, topic_id = 3 WHERE id = 2;
SELECT now() AS before \gset
DELETE FROM topics WHERE id = 3;
SELECT test.equal(count(*), 401) FROM audit_table_at('replies', :'before');
SELECT test.equal(audit_row_at('replies', '2', :'before') ->> 'points', '9');
SELECT undo_transaction('topics', entry) FROM audit_history('topics', '3') WHERE operation = 'DELETE';
SELECT test.equal(replies, 2) FROM topics WHERE id = 3;
SELECT test.equal(min(outcome), 'already reverted') FROM audit_history('topics', '3'), revert_changes('topics', entry) WHERE operation = 'DELETE';

INSERT INTO friendships VALUES ('bob', 'ada') RETURNING test.equal(a, 'ada');
INSERT INTO choices VALUES (1, 7, 3, true), (1, 7, 4, true);
INSERT INTO choices VALUES (1, 3, 7, true);
SELECT test.equal(count(*), 1) FROM contacts;
-- After a session's first single choice, the next ones write the side table without an executor.
SELECT format('INSERT INTO choices VALUES (2, 1, %s, true)', n), format('INSERT INTO choices VALUES (2, %s, 1, true)', n)
FROM generate_series(2, 4) AS n \gexec
SELECT test.equal(count(*), 4) FROM contacts;

INSERT INTO consents SELECT id, 'benchmarks', true FROM users;
SELECT refresh_benchmark('scores');
SELECT test.equal(count(*), 3) FROM scores;
SELECT benchmark_table('table_scores', 'users', subject => 'id', value => 'id % 100 + 1', consent => 'email IS NOT NULL', dimensions => '{team}');
SELECT test.equal(count(*), 3) FROM table_scores;
SELECT test.equal(count(*), 3) FROM benchmark_once('SELECT id AS subject, score AS value, true AS consent, team FROM users', '{team}');
SELECT set_option('audit_log', 'erase_after', '0');
DELETE FROM consents WHERE user_id = 5;
DELETE FROM users WHERE id = 5;
SELECT test.equal(count(*), 0) FROM verify_erasure('users', '5', '{u5@example.org}');

UPDATE replies SET at = 'epoch' WHERE id = 1;
CALL maintain();
-- A timer interrupts this search to look for waiting sessions.
SET deadlock_timeout = '50ms';
SELECT test.holds(run_maintenance_task('find_leftovers public.audit_log'));
SELECT test.equal(count(*), 0) FROM replies WHERE id = 1;
SELECT test.equal(count(*), 0) FROM verify_counters();
SELECT test.equal(count(*), 0) FROM verify_recording('replies');
SELECT test.equal(count(*), 0) FROM verify_audit();
