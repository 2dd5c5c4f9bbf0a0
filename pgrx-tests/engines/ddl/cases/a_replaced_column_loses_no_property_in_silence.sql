-- modules: none
-- slow
SET search_path = public, community_core;
CREATE VIEW warning AS SELECT * FROM status() WHERE level <> 'ok' AND check_name = 'rule_lost';
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE talks (id int PRIMARY KEY, user_id int, verdict text);
SELECT declare_people('users');
CREATE TABLE test.rules (name, call) AS VALUES
    ('user_id', $$SELECT declare_personal_data('talks', 'user_id', exclude => '{verdict}')$$);
SELECT call FROM test.rules \gexec

-- Each statement is a transaction of its own.
SELECT format(leave, name), 'SELECT test.equal(count(*), 0) FROM warning',
       format('ALTER TABLE talks ADD %s %s', name, CASE name WHEN 'user_id' THEN 'int' ELSE 'text' END),
       format('SELECT test.equal(count(*), 1, %L) FROM warning', format(leave, name)),
       format('ALTER TABLE talks DROP IF EXISTS former_%s', name),
       format('SELECT test.equal(count(*), 1, %L) FROM warning', 'without the former ' || name),
       call, format('SELECT test.equal(count(*), 0, %L) FROM warning', call)
FROM test.rules, unnest(ARRAY['ALTER TABLE talks RENAME %s TO former_%1$s', 'ALTER TABLE talks DROP %s']) AS leave \gexec

-- In one transaction, a declaration passes to the new column, and the erasure takes the entries of both.
CREATE TABLE events (id int PRIMARY KEY, host_id int, body text);
SELECT audit_tables();
SELECT test.erase_at_commit();
SELECT declare_personal_data('events', 'host_id');
INSERT INTO users VALUES (1), (2);
INSERT INTO events VALUES (1, 1, 'Ann'), (2, 2, 'Bob'), (4, 1, 'Ann');
DELETE FROM events WHERE id = 4;
BEGIN;
ALTER TABLE events RENAME host_id TO former_host;
ALTER TABLE events ADD host_id int;
UPDATE events SET host_id = former_host;
COMMIT;
SELECT test.equal(array_agg(name), '{host_id}') FROM attachments('events') WHERE engine = 'personal data';
SELECT test.equal(count(*), 0) FROM warning;
INSERT INTO events (id, host_id, body) VALUES (3, 1, 'Ann');
DELETE FROM events;
DELETE FROM users WHERE id = 1;
SELECT test.equal(string_agg(new_data ->> 'body', ' '), 'Bob') FROM public_audit.audit_log;
