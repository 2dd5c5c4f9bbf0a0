-- modules: none
-- A log is ended with drop_audit_log and resumed with create_audit_log twice. During the second
-- pause, one entry is changed and another deleted.
SET search_path = public, community_core;
CREATE TABLE goods (id int PRIMARY KEY, price int);
SELECT audit_changes('goods');
INSERT INTO goods VALUES (1, 900);
SELECT audit_checkpoint() AS checkpoint \gset
SELECT test.fails($$SELECT drop_audit_log('audit_log')$$, '2BP01', 'stop_audit_changes');
BEGIN;
INSERT INTO goods VALUES (2, 5);
SELECT stop_audit_changes('goods');
SAVEPOINT s;
SELECT drop_audit_log('audit_log');
ROLLBACK TO s;
SELECT drop_audit_log('audit_log');
SELECT create_audit_log('audit_log');
COMMIT;
SELECT test.equal(min(detail), NULL) FROM verify_audit(checkpoint => :'checkpoint');
UPDATE goods SET price = 1;
SELECT test.equal(count(*), 1, 'entries, none for the unaudited update') FROM audit_history('goods', '1', 'audit_log');
SELECT test.fails($$SELECT stop_audit_changes('goods')$$, '22023');
SELECT test.equal(array_agg(erasure ->> 'note' ORDER BY sequence), '{recording_stopped,log_dropped,log_continued}')
FROM audit_log_seal WHERE chain = '~notes';

SELECT drop_audit_log('audit_log');
SELECT test.equal(count(*), 0, 'logs after drop_audit_log') FROM audit_logs();
UPDATE audit_log SET new_data = '{}' WHERE id = 1;
DELETE FROM audit_log WHERE id = 2;
ALTER TABLE audit_log RENAME TO book;
SELECT create_audit_log('book');
SELECT test.equal(array_agg(fault), '{changed,missing}') FROM verify_audit(checkpoint => :'checkpoint');
