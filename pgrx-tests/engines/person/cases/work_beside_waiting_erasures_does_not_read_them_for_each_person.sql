-- modules: none
-- slow
-- 300 people are deleted and 300 are marked. Each step counts the rows that it reads from the table of pending erasures.
CREATE TABLE prices (id int PRIMARY KEY, cents int);
\ir ../removal.sql
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL'), set_option('public_audit.audit_log', 'erase_after', '7 days');
INSERT INTO users SELECT n, 'user ' || n FROM generate_series(101, 700) AS n;
INSERT INTO prices VALUES (1, 100);
CREATE PROCEDURE test.reads_at_most(most int, statement text) LANGUAGE plpgsql AS $$
DECLARE
    read CONSTANT text := $q$SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_all_tables WHERE relid = 'community_state.erasure'::regclass$q$;
    before bigint;
    after bigint;
BEGIN
    -- The counters of a backend are not reset before the CALL has ended.
    EXECUTE read INTO before;
    EXECUTE statement;
    COMMIT;
    EXECUTE read INTO after;
    PERFORM test.holds(after - before BETWEEN 0 AND most, format('%s read %s rows', statement, after - before));
END
$$;

CALL test.reads_at_most(0, $$SELECT test.request('prices'); UPDATE prices SET cents = 0$$);
CALL test.reads_at_most(3000, 'DELETE FROM users WHERE id > 400');
CALL test.reads_at_most(3000, $$SELECT test.request('marks'); UPDATE users SET deleted_at = now() WHERE id > 100$$);
ANALYZE;
CALL test.reads_at_most(10, 'UPDATE users SET deleted_at = now() WHERE id = 1');
CALL test.reads_at_most(0, $$SELECT revert_changes('prices', context => 'prices')$$);
CALL test.reads_at_most(6000, $$SELECT revert_changes('users', context => 'marks')$$);
SELECT test.equal(cents, 100, 'the reverted price') FROM prices;
SELECT test.equal(count(deleted_at), 1, 'marked people') FROM users;
