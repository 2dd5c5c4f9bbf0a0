-- modules: none
-- A second log would keep the values that an erasure removes from the first.
SET search_path = public, community_core;
CREATE TABLE patrons (id int PRIMARY KEY, name text);
SELECT audit_tables();
SELECT test.fails($$SELECT audit_history('public_audit.audit_log', '1')$$, '22023', 'not its log');
SELECT test.fails(format($$SELECT audit_tables('{%s}', 'public_audit')$$, name), '22023', 'belongs to an audit log'),
       test.fails(format($$SELECT audit_changes('public_audit.%s')$$, name), '22023', 'belongs to an audit log')
FROM unnest('{audit_log, audit_log_seal}'::text[]) AS name;

-- An audited table cannot become a log either. status() reports one that an earlier release accepted.
CREATE TABLE events (id bigint PRIMARY KEY, name text);
SELECT audit_tables('{events}');
SELECT test.fails($$SELECT create_audit_log('events')$$, '22023', 'recorded in');
SELECT string_agg(pg_get_triggerdef(oid), ';') AS triggers FROM pg_trigger WHERE tgrelid = 'events'::regclass AND tgname ~ '^audit_record' \gset
SELECT stop_audit_changes('events'), create_audit_log('events');
:triggers;
CREATE VIEW test.reported AS SELECT hint FROM status() WHERE level = 'warn' AND detail ~ 'is audited itself';
SELECT test.equal(count(*), 1, 'reports of the audited log') FROM test.reported;
SELECT audit_tables();
SELECT substring(hint FROM '(SELECT community_core[^;]*);') FROM test.reported \gexec
SELECT test.equal(count(*), 0, 'reports after the hint') FROM test.reported;
