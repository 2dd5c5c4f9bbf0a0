-- modules: none
-- A column of type aclitem[] is added to audit_log between two audited inserts. PostgreSQL has no
-- binary output function for aclitem.
SET search_path = public, community_core;
CREATE TABLE t (id int PRIMARY KEY);
SELECT audit_changes('t');
INSERT INTO t VALUES (1);
ALTER TABLE audit_log ADD grants aclitem[] DEFAULT '{=r/pg_monitor}';
INSERT INTO t VALUES (2);
SELECT test.equal(count(grants), 2, 'entries with a value in the new column') FROM audit_log;
SELECT test.equal(min(v::text), NULL) FROM verify_audit() v;
