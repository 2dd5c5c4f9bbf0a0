-- modules: none
-- audit_log is given to a role that has no privilege on an unrelated sequence in the database. Then
-- an audited row is inserted.
CREATE SEQUENCE of_another_owner;
CREATE TABLE wallets (id int PRIMARY KEY);
SELECT community_core.audit_changes('wallets');
INSERT INTO wallets VALUES (1);
ALTER TABLE audit_log OWNER TO authenticated;
-- This plan reads all sequences first.
SET enable_nestloop = off;
INSERT INTO wallets VALUES (2);
SELECT test.equal(count(*), 2::bigint, 'entries in the log') FROM audit_log;
