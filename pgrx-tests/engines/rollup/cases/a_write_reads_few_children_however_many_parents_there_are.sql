-- modules: none
-- slow
CREATE TABLE board (site int DEFAULT 1, id int UNIQUE, figure int, PRIMARY KEY (site, id));
INSERT INTO board (id) SELECT generate_series(1, 1000);

-- Fills a child, and checks that one write under each of two boards reads few rows, and leaves the right figures.
-- Without the protection, each write looks at the children.
CREATE PROCEDURE test.reads_few(aggregate text, indexes text, board_id text DEFAULT '1 + n % 5', key text[] DEFAULT '{board_id}',
                                filter text DEFAULT NULL, partitioning text DEFAULT '')
LANGUAGE plpgsql AS $$
DECLARE
    count_rows CONSTANT text := 'SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relname LIKE ''topic%''';
    before bigint;
    after bigint;
BEGIN
    EXECUTE 'CREATE TABLE topic (id int, site int DEFAULT 1, board_id int, score int, kind text DEFAULT ''a'') ' || partitioning;
    IF partitioning <> '' THEN
        CREATE TABLE topic_0 PARTITION OF topic FOR VALUES WITH (MODULUS 2, REMAINDER 0);
        CREATE TABLE topic_1 PARTITION OF topic FOR VALUES WITH (MODULUS 2, REMAINDER 1);
    END IF;
    EXECUTE format('INSERT INTO topic (id, board_id, score) SELECT n, %s, n * 7919 %% 10007 FROM generate_series(1, 6000) n', board_id);
    EXECUTE indexes;
    ANALYZE topic;
    PERFORM community_core.create_rollup('board', 'figure', aggregate, 'topic', key, array_replace(key, 'board_id', 'id'), filter,
                                         protect => false);
    EXECUTE count_rows INTO before;
    INSERT INTO topic (id, board_id, score) VALUES (7000, 1000, 3);
    INSERT INTO topic (id, board_id, score) VALUES (7001, 5, 3);
    EXECUTE count_rows INTO after;
    PERFORM test.holds(after - before < 100, format('%s with %s reads few rows, not %s', aggregate, indexes, after - before));
    PERFORM test.equal(count(*), 0) FROM community_core.verify_counters();
    PERFORM community_core.drop_rollup('board', 'figure');
    DROP TABLE topic;
END
$$;

\set id 'ALTER TABLE topic ADD PRIMARY KEY (id); '
CALL test.reads_few('min(id)', :'id' || 'CREATE INDEX ON topic (board_id, id)');
CALL test.reads_few('first(score ORDER BY id)', :'id' || 'CREATE INDEX ON topic (board_id, id DESC)');
CALL test.reads_few('min(id)', :'id' || 'CREATE INDEX ON topic (board_id DESC NULLS LAST, id)');
CALL test.reads_few('min(id)', :'id' || 'CREATE INDEX ON topic (kind, board_id, id)', filter => $$kind = 'a' AND score > 0$$);
CALL test.reads_few('min(id)', :'id' || 'CREATE INDEX ON topic (site, board_id, id)', key => '{board_id, site}');
CALL test.reads_few('max(id)', :'id' || 'CREATE INDEX ON topic (board_id, site, id)', key => '{site, board_id}');
CALL test.reads_few('max(1)', 'CREATE INDEX ON topic (board_id)');
CALL test.reads_few('count(DISTINCT kind)', 'CREATE INDEX ON topic (board_id, kind)');
CALL test.reads_few('max(score)', 'CREATE INDEX ON topic (board_id, score)', partitioning => 'PARTITION BY HASH (board_id)');
-- The index of a foreign key lies beside the right one, and one of many parents is large.
CALL test.reads_few('last(id ORDER BY score)', :'id' || 'CREATE INDEX ON topic (board_id); CREATE INDEX ON topic (board_id, score)',
                    'greatest(5, n / 4 - 600)');
-- No index has the order, so the key's index finds the few siblings.
CALL test.reads_few('max(score)', 'CREATE INDEX ON topic (board_id)', '1 + n % 900');

-- An equality finds the one partition of a hash.
CREATE TABLE topic (board_id int, score int) PARTITION BY HASH (board_id);
CREATE TABLE topic_0 PARTITION OF topic FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE topic_1 PARTITION OF topic FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE INDEX ON topic (board_id, score);
SELECT community_core.create_rollup('board', 'figure', 'max(score)', 'topic', '{board_id}', '{id}', protect => false);
\connect
BEGIN;
INSERT INTO topic VALUES (1, 1);
SELECT test.equal(count(*), 1) FROM pg_stat_xact_user_tables WHERE relname LIKE 'topic\__' AND seq_scan + idx_scan > 0;
COMMIT;
