-- modules: none
-- slow
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, body text);
\ir ../logged.sql
INSERT INTO users VALUES (1), (2), (3);
SELECT setseed(0.88);
INSERT INTO posts SELECT n, CASE WHEN random() < 0.9 THEN 1 ELSE 2 + n % 2 END FROM generate_series(1, 1400) n;
UPDATE posts SET id = -id WHERE random() < 0.05;
CREATE VIEW test.entries AS
SELECT id, coalesce(old_data, new_data) ->> 'user_id' AS person FROM audit_log WHERE coalesce(old_data, new_data) ? 'user_id';
CREATE TABLE test.model AS TABLE test.entries;

-- The unsealed entries go to a temporary file.
SET work_mem = '64kB';
DELETE FROM users WHERE id = 1;
SELECT pg_stat_force_next_flush();
SELECT test.holds(seq_tup_read + idx_tup_fetch < 26000, format('no portion scans the log: %s', seq_tup_read + idx_tup_fetch))
FROM pg_stat_user_tables WHERE relname = 'audit_log';
RESET work_mem;
SELECT test.equal(ARRAY(SELECT id FROM test.entries ORDER BY 1), ARRAY(SELECT id FROM test.model WHERE person <> '1' ORDER BY 1));
SELECT test.equal(count(*), 1) FROM audit_log_seal WHERE erasure -> 'erased' IS NOT NULL GROUP BY chain;

DROP INDEX audit_log_seal_person_idx;
CREATE VIEW test.seals_read AS SELECT seq_tup_read + idx_tup_fetch AS n FROM pg_stat_xact_user_tables WHERE relname = 'audit_log_seal';
BEGIN;
SELECT n AS before FROM test.seals_read \gset
SELECT erase_person('users', '2');
SELECT test.holds(n - :before < 10000, 'without the index, the seals are read once for each table') FROM test.seals_read;
COMMIT;
SELECT test.equal(ARRAY(SELECT id FROM test.entries ORDER BY 1), ARRAY(SELECT id FROM test.model WHERE person = '3' ORDER BY 1));
SELECT test.equal(count(*), 0) FROM verify_audit();
