-- modules: none
-- slow
\ir ../../ddl/session.sql
CREATE TABLE board (id int PRIMARY KEY, likes bigint NOT NULL DEFAULT 0);
CREATE TABLE post (id int PRIMARY KEY, board_id int REFERENCES board, likes int NOT NULL DEFAULT 0);
CREATE TABLE "like" (post_id int REFERENCES post);
CREATE INDEX ON "like" (post_id);
CREATE INDEX ON post (board_id);
INSERT INTO board VALUES (1);
INSERT INTO post SELECT generate_series(1, 1500), 1;
INSERT INTO "like" SELECT id FROM post;
SELECT community_core.create_rollup('board', 'likes', 'sum(likes)', 'post', at_commit => true);
SELECT community_core.create_rollup('post', 'likes', 'count(*)', 'like', validate => false);
SELECT test.dblink_connect('other', :'connection');
SET statement_timeout = '30s';

-- Returns when the second session has waited for a lock of this kind in two transactions.
CREATE PROCEDURE test.tried_twice(kind text) LANGUAGE plpgsql AS $$
DECLARE
    tries text[] := '{}';
BEGIN
    WHILE cardinality(tries) < 2 LOOP
        tries := ARRAY(SELECT unnest(tries) UNION SELECT virtualtransaction FROM pg_locks WHERE NOT granted AND locktype = kind);
    END LOOP;
END
$$;

-- The first batch waits for the level above, and the second one fails.
ALTER TABLE post ADD CONSTRAINT obstacle CHECK (id < 1500 OR likes = 0);
BEGIN;
SELECT FROM board FOR UPDATE;
SELECT test.dblink_send_query('other', 'CALL community_core.validate_rollups(''post'')');
CALL test.tried_twice('transactionid');
COMMIT;
SELECT test.fails('SELECT FROM test.dblink_get_result(''other'') AS result (status text)', '23514');
SELECT FROM test.dblink_get_result('other') AS result (status text);
SELECT test.equal(likes, 1000) FROM board;
ALTER TABLE post DROP CONSTRAINT obstacle;
SELECT test.equal(checked, 500, 'the next call goes on') FROM community_core.validate_rollups_step('post', NULL);

-- The last step waits for an open writer without queueing for the table, where it would hold up all others.
SELECT test.dblink_exec('other', 'SET deadlock_timeout = ''10ms''');
BEGIN;
LOCK "like" IN ROW EXCLUSIVE MODE;
SELECT test.dblink_send_query('other', 'CALL community_core.validate_rollups(''post'')');
CALL test.tried_twice('virtualxid');
COMMIT;
SELECT FROM test.dblink_get_result('other') AS result (status text);
SELECT test.holds(bool_and(validated)) FROM community_core.rollups();
SELECT test.equal(likes, 1500) FROM board;
SELECT test.equal(count(*), 0) FROM community_state.maintenance_progress;
