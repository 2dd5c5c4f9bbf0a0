-- modules: none
-- audit_tables() needs five tables, of which this session frees one for each round. In its first
-- gathering round, the call then holds t1 to t4 and waits for t5, whose holder goes on to write t1.
\ir ../../support/race.sql
SELECT format('CREATE TABLE t%s (id int PRIMARY KEY)', n) FROM generate_series(1, 5) n \gexec
CREATE VIEW test.locks AS
SELECT relation::regclass::text AS name, granted FROM pg_locks JOIN test.other USING (pid) WHERE mode = 'ShareRowExclusiveLock';
CREATE PROCEDURE test.until_call_awaits(awaited text) LANGUAGE plpgsql AS $$
BEGIN
    WHILE NOT EXISTS (SELECT FROM test.locks WHERE name = awaited AND NOT granted) LOOP END LOOP;
END $$;

-- Neither the end of a round nor the search for deadlocks may be what releases t1.
SELECT test.dblink_exec('other', $$SET deadlock_timeout = '1h'; SET client_min_messages = error$$);
SET deadlock_timeout = '1h';
SET statement_timeout = '1min';

BEGIN;
INSERT INTO t5 VALUES (1);
SELECT format('SAVEPOINT t%1$s; INSERT INTO t%1$s VALUES (1)', n) FROM generate_series(4, 2, -1) n \gexec
SELECT test.dblink_send_query('other', $$SELECT count(*) FROM community_core.audit_tables('{t1,t2,t3,t4,t5}')$$);
SELECT format($$CALL test.until_call_awaits('t%s')$$, n),
       $$SELECT test.equal(count(*), 0, 'tables held during a first wait') FROM test.locks WHERE granted$$,
       format('ROLLBACK TO t%s', n)
FROM generate_series(2, 4) n \gexec
CALL test.until_call_awaits('t5');

INSERT INTO t1 VALUES (1);
SELECT test.equal(string_agg(name, ' ' ORDER BY name), 't2 t3 t4') FROM test.locks WHERE granted;
COMMIT;
SELECT test.equal(tables, 5, 'audited tables') FROM test.dblink_get_result('other') AS result (tables int);
