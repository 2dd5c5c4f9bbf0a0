-- modules: none
-- A second log would keep the values that an erasure removes from the first.
SET search_path = public, community_core;
CREATE TABLE patrons (id int PRIMARY KEY, name text);
SELECT audit_tables();
SELECT test.fails($$SELECT audit_history('public_audit.audit_log', '1')$$, '22023', 'not its log');
SELECT test.fails(format($$SELECT audit_tables('{%s}', 'public_audit')$$, name), '22023', 'belongs to an audit log'),
       test.fails(format($$SELECT audit_changes('public_audit.%s')$$, name), '22023', 'belongs to an audit log')
FROM unnest('{audit_log, audit_log_seal}'::text[]) AS name;

-- An audited table that becomes a log gets a warning, and status() goes on reporting it.
CREATE TABLE events (id bigint PRIMARY KEY, name text);
SELECT audit_tables('{events}');
SELECT create_audit_log('events');
CREATE VIEW test.reported AS SELECT hint FROM status() WHERE level = 'warn' AND detail ~ 'is audited itself';
SELECT test.equal(count(*), 1, 'reports of the audited log') FROM test.reported;
SELECT audit_tables();
SELECT substring(hint FROM '(SELECT community_core[^;]*);') FROM test.reported \gexec
SELECT test.equal(count(*), 0, 'reports after the hint') FROM test.reported;
