-- modules: none
-- slow
-- Ada and Bob have edited each other's diaries, and Cy has edited Ada's. A third session stops Ada's erasure after it has
-- locked her first entries, until Bob's has begun. Each would then need entries that the other has locked.
\ir ../removal.sql
\ir ../../../support/race.sql
SELECT set_option('users', 'is_actor', 'on'), test.act_as(1);
UPDATE diaries SET body = 'edited by ada' WHERE id = 2;
SELECT test.act_as(2);
UPDATE diaries SET body = 'edited by bob' WHERE id = 1;
SELECT test.act_as(3);
UPDATE users SET name = 'ada' || ' l.' WHERE id = 1;
SELECT test.be('none');

SELECT test.dblink_connect('bob', format('dbname=%s user=%s host=%s port=%s', current_database(), current_user, :'HOST', :'PORT'));
CREATE TABLE test.bob AS SELECT pid FROM test.dblink('bob', 'SELECT pg_backend_pid()') AS r (pid int);
CALL test.race($$SELECT erase_audit_actor('3')$$, 'DELETE FROM users WHERE id = 1', $race$DO $$ BEGIN
    PERFORM test.holds(pg_blocking_pids(pid) <> '{}', 'the erasure of Ada waits') FROM test.other;
    PERFORM test.dblink_send_query('bob', 'DELETE FROM users WHERE id = 2');
    WHILE pg_blocking_pids((TABLE test.bob)) = '{}' AND test.dblink_is_busy('bob') = 1 LOOP END LOOP;
END $$$race$);
SELECT FROM test.dblink_get_result('bob') AS r (result text);
SELECT test.equal(error, NULL) FROM test.other;
SELECT test.equal(test.actors(), NULL), test.equal(test.logged('name'), 'ghost');
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();
