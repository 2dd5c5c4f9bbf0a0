-- modules: none
-- A standby acquires each ACCESS EXCLUSIVE lock that it finds in the WAL, and keeps it until the end of the
-- (sub)transaction that logged it. Requests take turns on two tables, so that each kind of round fails several times.
\ir ../../support/lock_rounds.sql
CREATE EXTENSION pg_walinspect SCHEMA test;
CREATE TABLE test.flushed AS SELECT pg_current_wal_flush_lsn() AS start;
SET synchronous_commit = on;

CREATE VIEW test.standby_locks AS
SELECT DISTINCT found[2]::oid::regclass::text AS name
FROM test.flushed, test.pg_get_wal_records_info(start, pg_current_wal_flush_lsn()),
     regexp_match(description, 'xid (\d+) db (?:\d+) rel (\d+)') AS found
WHERE resource_manager = 'Standby' AND record_type = 'LOCK' AND found[2]::oid IN ('posts'::regclass, 'comments'::regclass)
  AND pg_xact_status(found[1]::xid8) = 'in progress';

CREATE PROCEDURE test.compare_with_standby() LANGUAGE plpgsql AS $$
BEGIN
    -- The commit of a write flushes the WAL.
    UPDATE test.flushed SET start = start;
    COMMIT;
    PERFORM test.equal(
        ARRAY(TABLE test.standby_locks ORDER BY 1),
        ARRAY(SELECT name FROM test.locks WHERE granted AND mode = 'AccessExclusiveLock' ORDER BY 1),
        'tables that a standby locks');
END $$;

SELECT test.dblink_exec('other', $$SET deadlock_timeout = '20ms'; BEGIN$$);
CALL test.start('ALTER TABLE posts RENAME comment_count TO replies');
SELECT 'CALL test.compare_with_standby()', format('CALL test.hand_over(%L)', ('{comments,posts}'::text[])[1 + turn % 2])
FROM generate_series(1, 8) AS turn \gexec
SELECT test.dblink_exec('comments', 'COMMIT');
SELECT test.equal(test.outcome(), 'OK');
CALL test.compare_with_standby();
SELECT test.equal(ARRAY(TABLE test.standby_locks), '{posts}');
SELECT test.dblink_exec('other', 'COMMIT');

-- This gathering releases comments for a request, and then succeeds.
SELECT test.dblink_exec('other', 'BEGIN');
CALL test.start_gathering($$SELECT community_core.drop_rollup('posts', 'replies')$$);
SELECT test.dblink_exec('posts', 'DELETE FROM comments; COMMIT');
SELECT test.equal(test.outcome(), 'OK');
CALL test.compare_with_standby();
SELECT test.dblink_exec('other', 'COMMIT');
