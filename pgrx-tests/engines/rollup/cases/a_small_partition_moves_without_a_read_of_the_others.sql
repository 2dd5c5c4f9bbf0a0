-- modules: none
-- slow
-- Partitioned tables of 4,000 topics and 12,000 replies have three rollups. Partitions of two rows
-- are attached and detached, and the rows read from the large partitions are counted.
CREATE TABLE topic (id int PRIMARY KEY, replies int DEFAULT 0, people int DEFAULT 0, high int) PARTITION BY RANGE (id);
CREATE TABLE topic_old PARTITION OF topic FOR VALUES FROM (0) TO (5000);
CREATE TABLE reply (day int, topic_id int, author int) PARTITION BY RANGE (day);
CREATE TABLE reply_old PARTITION OF reply FOR VALUES FROM (0) TO (10);
CREATE INDEX ON reply (topic_id, author);
INSERT INTO topic SELECT generate_series(1, 4000);
INSERT INTO reply SELECT 1, 1 + n % 4000, n % 7 FROM generate_series(1, 12000) n;
INSERT INTO reply VALUES (1, 5001, 1);
SELECT community_core.create_rollup('topic', name, aggregate, 'reply', '{topic_id}')
FROM (VALUES ('replies', 'count(*)'), ('people', 'count(DISTINCT author)'), ('high', 'max(author)')) AS rollup (name, aggregate);
VACUUM ANALYZE topic, reply;
CREATE TABLE reply_new (author int, topic_id int, day int);
INSERT INTO reply_new VALUES (9, 1, 10), (1, 2, 10);
CREATE TABLE topic_new (LIKE topic);
INSERT INTO topic_new VALUES (5001, 7, 7, 7), (5002, 7, 7, 7);

CREATE PROCEDURE test.reads_few(statement text) LANGUAGE plpgsql AS $$
DECLARE
    count_rows CONSTANT text := 'SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relname ~ ''^(topic|reply)_old''';
    before bigint;
    after bigint;
BEGIN
    EXECUTE count_rows INTO before;
    EXECUTE statement;
    EXECUTE count_rows INTO after;
    PERFORM test.holds(after - before < 200, format('%s reads few rows, not %s', statement, after - before));
    PERFORM test.equal(count(*), 0, 'wrong counters') FROM community_core.verify_counters();
END
$$;
CALL test.reads_few('ALTER TABLE reply ATTACH PARTITION reply_new FOR VALUES FROM (10) TO (20)');
SELECT test.equal((replies, people, high), (4, 4, 9), 'rollups after ATTACH') FROM topic WHERE id = 1;
CALL test.reads_few('ALTER TABLE reply DETACH PARTITION reply_new');
SELECT test.equal((replies, people, high), (3, 3, 6), 'rollups after DETACH') FROM topic WHERE id = 1;
CALL test.reads_few('ALTER TABLE topic ATTACH PARTITION topic_new FOR VALUES FROM (5000) TO (6000)');
SELECT test.equal(string_agg(topic::text, ' ' ORDER BY id), '(5001,1,1,1) (5002,0,0,)', 'ids and rollups of the attached topics') FROM topic WHERE id > 5000;
CALL test.reads_few('ALTER TABLE topic DETACH PARTITION topic_new');

-- The rows of a middle level arrive with wrong figures.
CREATE TABLE board (id int PRIMARY KEY, replies bigint DEFAULT 0);
INSERT INTO board VALUES (5001);
SELECT community_core.create_rollup('board', 'replies', 'sum(replies)', 'topic', '{id}');
UPDATE topic_new SET replies = 7;
ALTER TABLE topic ATTACH PARTITION topic_new FOR VALUES FROM (5000) TO (6000);
SELECT test.equal(replies, 1, 'replies of the board') FROM board;
