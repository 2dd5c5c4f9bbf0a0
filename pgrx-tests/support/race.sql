-- Interleaves two transactions, through a second session of the superuser.
CREATE EXTENSION dblink SCHEMA test;
SELECT test.dblink_connect('other', format('dbname=%s user=%s host=%s port=%s', current_database(), current_user, :'HOST', :'PORT'));
CREATE TABLE test.other AS SELECT pid, NULL::text AS error FROM test.dblink('other', 'SELECT pg_backend_pid()') AS r (pid int);

-- Runs `first`, then `second` in the other session until it waits or ends, then `last`, and commits. `second` must be one
-- statement that returns at most one column. Its error message is stored in test.other.
CREATE PROCEDURE test.race(first text, second text, last text DEFAULT 'SELECT') LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE first;
    PERFORM test.be('none'), test.dblink_send_query('other', second);
    WHILE pg_blocking_pids((SELECT pid FROM test.other)) = '{}' AND test.dblink_is_busy('other') = 1 LOOP END LOOP;
    EXECUTE last;
    COMMIT;
    PERFORM FROM test.dblink_get_result('other', false) AS r (result text);
    UPDATE test.other SET error = nullif(test.dblink_error_message('other'), 'OK');
    PERFORM FROM test.dblink_get_result('other', false) AS r (result text);
END
$$;
