-- modules: none
SET search_path = public, community_core;
CREATE TABLE people (id int PRIMARY KEY, name text);
SELECT audit_tables();
SELECT declare_people('people');
INSERT INTO people VALUES (1, 'Ada');
SELECT set_option('public_audit.audit_log', 'hold', 'Inquiry');
DELETE FROM people;
SELECT stop_audit_changes('people');

\set said `psql -qXAt -d :'DBNAME' -c "SELECT community_core.drop_audit_log('public_audit.audit_log')" 2>&1`
SELECT test.equal(count(*), 0, 'the log is dropped') FROM audit_logs();
SELECT test.equal(count(*), 2, 'the held values remain') FROM public_audit.audit_log l WHERE l::text ~ 'Ada';
SELECT test.holds(:'said' ~ 'WARNING.*legal hold deferred in public_audit.audit_log', 'the call warns');

CREATE TABLE events (id bigint PRIMARY KEY, body text);
SELECT create_audit_log('events', erasable => '{body}');
\set said `psql -qXAt -d :'DBNAME' -c "SELECT community_core.drop_audit_log('events')" 2>&1`
SELECT test.equal(count(*), 0, 'the second log is dropped') FROM audit_logs();
SELECT test.holds(:'said' !~ 'WARNING', 'a log without a hold is dropped without a warning');
