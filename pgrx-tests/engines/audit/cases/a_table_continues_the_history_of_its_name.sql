-- modules: none
-- The audited table r is renamed to r_old, and a new audited table takes the name r. The row in
-- r_old is then updated.
SET search_path = public, community_core;
CREATE TABLE r (id int PRIMARY KEY, v text);
SELECT audit_changes('r', erasable => true);
INSERT INTO r VALUES (1, 'before');
ALTER TABLE r RENAME TO r_old;
CREATE TABLE r (LIKE r_old INCLUDING ALL);
SELECT audit_changes('r', erasable => true);
SELECT test.equal(count(*), 0, 'the row left with the renamed table') FROM verify_recording('r');
UPDATE r_old SET v = 'after';
SELECT test.equal(new_data ->> 'v', 'before'), test.equal(audit_row_at('r', '1', now()), NULL) FROM audit_history('r', '1');
SELECT test.equal(erased, 1, 'entries erased under the name r') FROM erase_audit_record('r', '1');
SELECT test.equal(audit_row_at('r_old', '1', now()) ->> 'v', 'after');
