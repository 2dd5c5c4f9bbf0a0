-- modules: none
-- slow
-- The value casts a text to a number. A bulk load stores one text that is no number, so each full refresh fails.
\ir ../clock.sql
CREATE TABLE users AS SELECT n AS id, (100 + 3 * n)::text AS answer, now() + interval '1 year' AS valid_until, 50 + n AS age FROM generate_series(1, 20) AS n;
ALTER TABLE users ADD PRIMARY KEY (id);
SELECT community_core.benchmark_table('figures', 'users', 'id', 'answer::integer', 'valid_until > now()');
SELECT community_core.benchmark_table('ages', 'users', 'id', 'age', 'valid_until IS NOT NULL');
CREATE VIEW problems AS SELECT * FROM community_core.status() WHERE detail ~ 'a consent may have ended' AND level = 'warn';
SET client_min_messages = error;
SET session_replication_role = replica;
UPDATE users SET answer = 'none' WHERE id = 1;
RESET session_replication_role;
INSERT INTO figures_queue VALUES (NULL);

CALL pass('47 hours');
CALL community_core.maintain();
SELECT test.equal(max(contributors), 20, 'published within two days') FROM figures;
CALL pass('2 hours');
CALL pass('9 days', 'ages');
SELECT test.equal(count(*), 0, 'groups after two days, without any call') FROM figures;
SELECT test.equal(reason, 'not refreshed for two days') FROM community_core.benchmark_coverage('figures');
SELECT test.equal(max(contributors), 20, 'a consent that only a write can end') FROM ages;
SELECT test.equal(count(*), 1, 'findings'), test.fails(substring(min(hint), 'SELECT .*?\)'), '22P02') FROM problems;

-- The corrected value differs from the published one, which starts no cooldown.
UPDATE users SET answer = '130' WHERE id = 1;
CALL community_core.maintain();
SELECT test.equal(max(contributors), 20, 'published after the correction') FROM figures;
SELECT test.equal(count(*), 0, 'findings after the correction') FROM problems;
