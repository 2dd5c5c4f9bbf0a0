-- modules: none
-- REINDEX CONCURRENTLY has built its new index, and waits for a report. One session locks a topic's
-- key, the indexes swap their names, and another session must then wait for the same key.
\ir ../../../support/race.sql
SET client_min_messages = error;
CREATE TABLE topics (id bigint PRIMARY KEY, is_live boolean);
CREATE TABLE taggings (topic_id bigint REFERENCES topics, tag text, is_live boolean, PRIMARY KEY (topic_id, tag));
SELECT community_core.create_rollup('taggings', 'is_live', 'max(is_live)', 'topics', '{id}', '{topic_id}');
INSERT INTO topics VALUES (1, true);
SELECT test.dblink_connect(name, format('dbname=%s user=%s host=%s port=%s', current_database(), current_user, :'HOST', :'PORT'))
FROM unnest('{report, reindex}'::text[]) AS name;
CREATE VIEW key_index AS SELECT indexrelid, indisready, indisvalid FROM pg_index WHERE indrelid = 'community_core.deferred_work'::regclass;
SELECT indexrelid AS old_index FROM key_index \gset

SELECT test.dblink_exec('report', 'BEGIN ISOLATION LEVEL REPEATABLE READ; DO $$ BEGIN PERFORM 1; END $$');
SELECT test.dblink_send_query('reindex', 'REINDEX TABLE CONCURRENTLY community_core.deferred_work');
DO $$ BEGIN
    WHILE NOT EXISTS (SELECT FROM pg_stat_progress_create_index WHERE datname = current_database() AND phase = 'waiting for old snapshots') LOOP
        COMMIT;
    END LOOP;
END $$;

-- This session holds no snapshot between its statements, so the REINDEX need not wait for it.
BEGIN;
UPDATE topics SET is_live = false;
SELECT test.dblink_exec('report', 'COMMIT');
SELECT format('SELECT count(*) FROM key_index WHERE indexrelid = %s AND indisvalid', :old_index) AS is_old_valid \gset
\set waited `until [ "$(psql -XAtc :'is_old_valid')" = 0 ]; do :; done`
SELECT test.dblink_send_query('other', $$INSERT INTO taggings VALUES (1, 'rust')$$);
DO $$ BEGIN WHILE pg_blocking_pids((SELECT pid FROM test.other)) = '{}' AND test.dblink_is_busy('other') = 1 LOOP END LOOP; END $$;
COMMIT;
SELECT FROM test.dblink_get_result('other') AS r (result text);
SELECT test.equal(is_live, false, 'the copied value') FROM taggings;
