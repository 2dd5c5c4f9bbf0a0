-- modules: none
-- The primary key of the audited table revoked holds a bcrypt hash. The hint of the audit_secret
-- warning is run, and a second hash is inserted.
\ir ../../../support/hints.sql
SET search_path = public, community_core;
CREATE TABLE posts (id int PRIMARY KEY);
CREATE TABLE revoked (value text PRIMARY KEY);
SELECT audit_tables();
INSERT INTO revoked VALUES ('$2b$12$' || repeat('a', 53));
CALL maintain();
SELECT test.offered(hint, 1) AS remedy FROM status() WHERE check_name = 'audit_secret' \gset
:remedy
INSERT INTO revoked VALUES ('$2b$12$' || repeat('b', 53));
SELECT test.equal(count(*), 1, 'entries, none for the second hash') FROM public_audit.audit_log;
SELECT test.equal(count(*), 0, 'warnings and errors in status()') FROM status() WHERE level <> 'ok';
