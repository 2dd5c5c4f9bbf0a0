-- modules: none
-- slow
-- A policy clears the address of an account whose role has changed. Each entry has that address.
SET search_path = public, community_core;
CREATE TABLE accounts (id int PRIMARY KEY, role text, ip text, seen_at timestamptz DEFAULT '2020-01-01');
SELECT audit_changes('accounts'), create_retention_policy('accounts', 'seen_at', '30 days', 'null', '["ip"]');
CREATE VIEW role_changes AS SELECT count(*) FROM audit_feed('accounts') WHERE operation = 'UPDATE' AND changes ? 'role';
CREATE VIEW copies AS SELECT detail, hint FROM status() WHERE check_name = 'retention_copies' AND level <> 'ok';
INSERT INTO accounts VALUES (1, 'member', '192.0.2.1');
UPDATE accounts SET role = 'admin';
CALL apply_retention();
SELECT test.equal(ip, NULL) FROM accounts;
SELECT test.holds(bool_or(detail ~ 'copies of expired values' AND hint ~ 'whole history.*erase_log'), 'the copies are reported') FROM copies;

-- No hint erases the history when it is run unchanged.
SELECT hint FROM copies \gexec
INSERT INTO accounts VALUES (2, 'member', '192.0.2.2');
UPDATE accounts SET role = 'admin' WHERE id = 2;
CALL apply_retention();
SELECT test.equal(count, 2, 'changes of a role') FROM role_changes;

SELECT set_option('accounts', 'erase_log', 'on');
UPDATE accounts SET ip = '192.0.2.3';
CALL apply_retention();
SELECT test.equal(count, 0, 'changes of a role with erase_log') FROM role_changes;
SELECT test.equal(count(*), 0, 'reports') FROM copies;
