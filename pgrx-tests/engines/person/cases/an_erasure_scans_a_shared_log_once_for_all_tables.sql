-- modules: none
-- slow
-- Six tables that reference users share one log. The sequential scans of the log during
-- erase_person are counted, without and with the indexes that status() suggests.
SET search_path = public, community_core;
CREATE TABLE users (id bigint PRIMARY KEY);
SELECT audit_changes('users', erasable => true), count(*) FROM declare_people('users');
ALTER TABLE audit_log SET (autovacuum_enabled = off);
INSERT INTO users VALUES (1), (2), (3);
SELECT format('CREATE TABLE t%s (id int PRIMARY KEY, user_%1$s bigint REFERENCES users ON DELETE CASCADE)', n),
       format($$SELECT audit_changes('t%s', erasable => true)$$, n),
       format($$SELECT declare_rows('t%s', 'user_%1$s', 'own')$$, n),
       format('INSERT INTO t%s SELECT n, least(n, 3) FROM generate_series(1, 300) n', n) FROM generate_series(1, 6) n \gexec
CREATE FUNCTION scans_to_erase(id text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    before bigint := pg_stat_get_xact_numscans('audit_log'::regclass);
BEGIN
    PERFORM test.equal(sum(erased), 7, 'entries erased') FROM erase_person('users', id);
    RETURN pg_stat_get_xact_numscans('audit_log'::regclass) - before;
END $$;
VACUUM ANALYZE audit_log;
SELECT test.equal(scans_to_erase('1'), 1, 'sequential scans of the log');
UPDATE pg_class SET reltuples = 1e6 WHERE oid = 'audit_log'::regclass;
SELECT string_to_table(hint, '; ') FROM status() WHERE check_name = 'erasure_index' \gexec
SELECT test.equal(scans_to_erase('2'), 0, 'with the indexes of status()');
