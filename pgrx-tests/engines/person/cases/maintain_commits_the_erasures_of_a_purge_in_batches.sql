-- modules: none
-- slow
-- The deadlines of 150 deleted users pass together. The entries of the last one are locked by another session.
\ir ../delay.sql
\ir ../../../support/race.sql
SELECT count(test.join(n, 'user ' || n)) FROM generate_series(101, 250) AS n;
DELETE FROM users;
SELECT test.let_days_pass(8);
CREATE VIEW test.unerased AS SELECT count(*) AS people FROM audit_log WHERE table_name = 'pages' AND new_data IS NOT NULL;

SELECT test.dblink_exec('other', 'BEGIN');
SELECT * FROM test.dblink('other', $$SELECT 1 FROM audit_log WHERE record_id = '250' FOR UPDATE$$) AS locked (one int);
CALL maintain();
SELECT test.equal(people, 50, 'people of the batch that was rolled back'), test.equal(test.waiting(), 50, 'people who still wait') FROM test.unerased;

SELECT test.dblink_exec('other', 'ROLLBACK');
CALL maintain();
SELECT test.equal(people, 0, 'people after the next call'), test.equal(test.waiting(), NULL) FROM test.unerased;
SELECT test.equal(count(*), 0, 'faults') FROM verify_audit();
