-- modules: none
-- The log has whole rows at first, and then only changes. The old entries all have the address.
SET search_path = public, community_core;
CREATE TABLE accounts (id int PRIMARY KEY, role text, ip text, seen_at timestamptz DEFAULT '2020-01-01');
SELECT audit_changes('accounts'), create_retention_policy('accounts', 'seen_at', '30 days', 'null', '["ip"]');
INSERT INTO accounts VALUES (1, 'member', '192.0.2.1');
UPDATE accounts SET role = 'admin';
SELECT set_option('accounts', 'record', 'changes');
INSERT INTO accounts VALUES (2, 'member', '192.0.2.2');
CALL apply_retention();
SELECT test.equal(count(ip), 0) FROM accounts;
SELECT test.equal(string_agg(DISTINCT new_data ->> 'ip', ' '), '192.0.2.1', 'logged addresses') FROM audit_log;

CREATE VIEW copies AS SELECT hint FROM status() WHERE check_name = 'retention_copies' AND level <> 'ok';
SELECT test.holds(bool_or(hint ~ 'whole history'), 'the copies are reported') FROM copies;
SELECT hint FROM copies \gexec
SELECT test.equal(count(*), 1, 'changes of a role') FROM audit_feed('accounts') WHERE operation = 'UPDATE' AND changes ? 'role';
