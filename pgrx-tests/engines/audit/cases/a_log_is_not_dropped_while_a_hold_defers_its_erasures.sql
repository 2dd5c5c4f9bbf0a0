-- modules: forum
-- slow
-- A person and an account are deleted under a legal hold. The log is dropped during the hold, and right after it.
CREATE TABLE people (id int PRIMARY KEY, name text);
CREATE TABLE drafts (id int PRIMARY KEY, account uuid REFERENCES auth.users ON DELETE CASCADE, body text);
SET search_path = public, community_core;
SELECT audit_changes('people', erasable => true), audit_changes('drafts', erasable => true), count(*) FROM declare_people('people');
INSERT INTO auth.users (id) VALUES (test.id(1));
INSERT INTO people VALUES (1, 'Ada');
INSERT INTO drafts VALUES (1, test.id(1), 'Quince');
SELECT set_option('audit_log', 'hold', 'Inquiry');
DELETE FROM people;
DELETE FROM auth.users;
SELECT stop_audit_changes('people'), stop_audit_changes('drafts');

SELECT test.fails($$SELECT drop_audit_log('audit_log')$$, '55000', 'legal hold');
SELECT test.equal(count(*), 4, 'entries with held values') FROM audit_log l WHERE l::text ~ 'Ada|Quince';

SELECT set_option('audit_log', 'hold', NULL);
SELECT drop_audit_log('audit_log');
SELECT test.equal(count(*), 0, 'entries with values after the drop') FROM audit_log l WHERE l::text ~ 'Ada|Quince';

-- A log without erasable columns has no erasures to defer.
CREATE TABLE events (id bigint PRIMARY KEY, body text);
SELECT create_audit_log('events'), set_option('events', 'hold', 'Inquiry');
SELECT drop_audit_log('events');
