-- modules: none
-- slow
-- Two boards have 2,000 topics each, so the planner expects every board to be large. For several
-- aggregates, the test counts the rows read while a third, small board is written.
CREATE TABLE board (id int PRIMARY KEY, figure numeric DEFAULT 0);
CREATE TABLE topic (id int PRIMARY KEY, board_id int, score numeric) WITH (autovacuum_enabled = off);
INSERT INTO board VALUES (1), (2);
INSERT INTO topic SELECT n, 1 + n % 2, n % 100 FROM generate_series(1, 4000) n;
CREATE INDEX ON topic (board_id, score);
ANALYZE board, topic;

-- The planner's settings for a rollup do not reach the application's triggers.
CREATE FUNCTION check_settings() RETURNS trigger LANGUAGE plpgsql SET search_path = public AS $$ BEGIN
    PERFORM test.equal(current_setting(name), 'on', name) FROM unnest('{enable_seqscan, enable_incremental_sort}'::text[]) name;
    RETURN NULL;
END $$;
CREATE TRIGGER check_settings AFTER UPDATE ON board FOR EACH ROW EXECUTE FUNCTION check_settings();

CREATE FUNCTION rows_read() RETURNS numeric
RETURN (SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relname LIKE 'topic%');

CREATE PROCEDURE test.reads_few(aggregate text, validate boolean DEFAULT true) LANGUAGE plpgsql AS $$
DECLARE
    statement text;
    before bigint;
BEGIN
    PERFORM community_core.create_rollup('board', 'figure', aggregate, 'topic', '{board_id}', validate => validate);
    FOREACH statement IN ARRAY ARRAY[
        'INSERT INTO topic VALUES (5000, 3, 1)',
        'INSERT INTO board VALUES (3)',
        'INSERT INTO topic VALUES (5001, 3, ''NaN'')',
        'DISCARD PLANS; INSERT INTO topic VALUES (5002, 3, 2)',
        'UPDATE topic SET score = 4 WHERE id = 5001',
        'UPDATE board SET id = 4 WHERE id = 3',
        'DELETE FROM topic WHERE id IN (5000, 5001, 5002); DELETE FROM board WHERE id = 4'
    ] LOOP
        before := rows_read();
        EXECUTE statement;
        PERFORM test.holds(rows_read() - before < 200, format('%s under %s reads %s rows', statement, aggregate, rows_read() - before));
        PERFORM test.equal(count(*), 0, 'wrong counters') FROM community_core.verify_counters();
    END LOOP;
END
$$;
CALL test.reads_few('avg(score)');
CALL test.reads_few('sum(score)');
CALL test.reads_few('max(score)');
CALL test.reads_few('count(*)', validate => false);
SET default_transaction_isolation = 'repeatable read';
CALL test.reads_few('avg(score)');
CALL test.reads_few('count(DISTINCT score)');
