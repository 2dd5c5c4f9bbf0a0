-- modules: none
-- slow
-- With minimal work_mem, transactions insert batches of 2,100 entries into a log. Some batches and
-- one of two erasures are rolled back before the final commit.
SET search_path = public, community_core;
CREATE TABLE log (id int PRIMARY KEY, team int, person uuid);
SELECT create_audit_log('log', '{team}', '{person}');
PREPARE write (int) AS INSERT INTO log SELECT n, n % 3, test.id(n) FROM generate_series($1, $1 + 2099) AS n;
SET work_mem = '64kB';
BEGIN;
EXECUTE write(0);
ROLLBACK;
BEGIN;
SAVEPOINT s;
EXECUTE write(0);
ROLLBACK TO s;
EXECUTE write(1);
SELECT test.holds(EXISTS (SELECT FROM pg_ls_tmpdir() WHERE name LIKE 'pgsql_tmp' || pg_backend_pid() || '.%'));
SELECT test.equal(sum(entries), 1, 'entries erased') FROM erase_audit_subject(test.id(5));
SAVEPOINT t;
SELECT erase_audit_subject(test.id(6));
ROLLBACK TO t;
EXECUTE write(3000);
COMMIT;
SELECT test.equal(ARRAY[count(*), count(personal)], '{4200,4199}', 'all seals, and those with personal data') FROM log_seal;
SELECT test.equal(min(detail), NULL) FROM verify_audit();
