-- modules: none
CREATE TABLE board (id int PRIMARY KEY, topics int NOT NULL DEFAULT 0);
CREATE TABLE topic (board_id int);
INSERT INTO board SELECT generate_series(1, 40);
INSERT INTO topic SELECT 1 + n / 1000 FROM generate_series(0, 39999) n;
CREATE INDEX ON topic (board_id);
ANALYZE board, topic;
SELECT community_core.create_rollup('board', 'topics', 'count(*)', 'topic', '{board_id}', protect => false);
UPDATE board SET topics = 0;
SELECT test.equal(level || ': ' || detail, 'error: 10 of 10 sampled parents are wrong') FROM community_core.status() WHERE check_name = 'counter_drift';
SELECT test.equal(min(wrong), 1) FROM generate_series(1, 5) AS call, community_core.counter_drift(1 + 0 * call);
