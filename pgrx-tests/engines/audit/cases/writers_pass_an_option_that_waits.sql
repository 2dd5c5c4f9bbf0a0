-- modules: none
-- slow
SET search_path = public, community_core;
\ir ../../ddl/session.sql
CREATE TABLE imports (id serial PRIMARY KEY);
CREATE TABLE carts (id serial PRIMARY KEY);
SELECT audit_changes('imports'), audit_changes('carts');
INSERT INTO carts DEFAULT VALUES;
SELECT test.dblink_connect('owner', :'connection'), test.dblink_exec('owner', $$SET deadlock_timeout = '100ms'$$);
SET statement_timeout = '60s';

-- Sets an option while the transaction of `blocker` is open. A write of another table must pass meanwhile.
CREATE PROCEDURE set_behind(blocker text, option text, wanted text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.dblink_exec('BEGIN; ' || blocker);
    PERFORM test.dblink_send_query('owner', format('SELECT community_core.set_option(''audit_log'', %L, %L)', option, wanted));
    WHILE NOT EXISTS (SELECT FROM pg_locks WHERE relation = 'audit_log'::regclass AND NOT granted) LOOP
    END LOOP;
    INSERT INTO carts DEFAULT VALUES;
    COMMIT;
    PERFORM test.dblink_exec('COMMIT');
    PERFORM FROM test.dblink_get_result('owner') AS result (nothing text);
    PERFORM FROM test.dblink_get_result('owner') AS result (nothing text);
    COMMIT;
    PERFORM test.equal((SELECT value FROM options('audit_log') WHERE name = option), wanted);
END $$;
CALL set_behind('INSERT INTO imports DEFAULT VALUES', 'hold', 'case 7');
-- Resetting the last option drops a trigger, and so waits for readers too.
CALL set_behind('LOCK audit_log IN ACCESS SHARE MODE', 'hold', NULL);
CALL set_behind('INSERT INTO imports DEFAULT VALUES', 'keep', '90 days');

SELECT test.dblink_exec('BEGIN; INSERT INTO imports DEFAULT VALUES');
SET deadlock_timeout = '1ms';
SET lock_timeout = '700ms';
SELECT test.fails($$SELECT set_option('audit_log', 'keep', '1 day')$$, '55P03');
RESET lock_timeout;
SELECT test.dblink_exec('COMMIT');
SELECT test.equal(value, '90 days') FROM options('audit_log') WHERE name = 'keep';
SELECT test.equal(count(*), 0) FROM verify_audit();
