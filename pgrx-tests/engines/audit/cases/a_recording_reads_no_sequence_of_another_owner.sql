-- modules: none
CREATE SEQUENCE of_another_owner;
CREATE TABLE wallets (id int PRIMARY KEY);
SELECT community_core.audit_changes('wallets');
INSERT INTO wallets VALUES (1);
ALTER TABLE audit_log OWNER TO authenticated;
-- This plan reads all sequences first.
SET enable_nestloop = off;
INSERT INTO wallets VALUES (2);
SELECT test.equal(count(*), 2::bigint) FROM audit_log;
