-- modules: none
-- Twenty tables share a log. An UPDATE of one is undone while a second session holds the lock of an
-- ALTER TABLE on another.
\ir ../undoing.sql
\ir ../../engines/ddl/session.sql
SELECT format('CREATE TABLE list_%s (id int PRIMARY KEY, price int); INSERT INTO list_%1$s VALUES (1, 30);
               SELECT audit_changes(''list_%1$s'')', n)
FROM generate_series(1, 20) n \gexec
UPDATE list_7 SET price = 3;
CREATE VIEW seals_read AS SELECT seq_tup_read + idx_tup_fetch AS seals FROM pg_stat_xact_all_tables WHERE relname = 'audit_log_seal';
SELECT test.dblink_exec('BEGIN; ALTER TABLE list_8 ADD note text');
BEGIN;
SET LOCAL lock_timeout = '5s';
TABLE seals_read \gset
SELECT undo() \gexec
SELECT test.holds(seals - :seals < 200, 'a few passes over 20 notes') FROM seals_read;
COMMIT;
SELECT test.equal(price, 30, 'price after the undo') FROM list_7;

-- The session learns of later migrations and recordings, and forgets those that were rolled back.
SELECT test.dblink_exec('COMMIT');
SELECT test.commits($$CREATE TABLE later (id int PRIMARY KEY); SELECT community_core.audit_changes('later')$$);
SELECT test.commits('INSERT INTO later VALUES (1); UPDATE list_7 SET price = 4');
SELECT undo() \gset
BEGIN;
ALTER TABLE list_7 RENAME price TO cost;
:undo;
ROLLBACK;
SELECT test.commits('ALTER TABLE list_7 RENAME price TO cents');
:undo;
SELECT test.equal(cents, 30, 'price in the renamed column after the undo'), test.equal((SELECT count(*) FROM later), 0, 'rows of the new table after the undo')
FROM list_7;
