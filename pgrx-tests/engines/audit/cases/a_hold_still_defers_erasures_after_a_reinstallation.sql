-- modules: none
-- slow
\ir ../../../support/hints.sql
SET search_path = public, community_core;
CREATE TABLE people (id int PRIMARY KEY, name text);
SELECT audit_tables();
SELECT declare_people('people');
INSERT INTO people VALUES (1, 'Ada');
SELECT set_option('public_audit.audit_log', 'hold', 'Inquiry');
DROP EXTENSION community_core CASCADE;
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
SELECT test.offered(hint, 1) AS repair FROM status() WHERE check_name = 'rule_lost' AND object = 'public_audit.audit_log' \gset
:repair;
SELECT audit_changes('people', 'public_audit.audit_log', erasable => true);
SELECT declare_people('people');
SELECT test.erase_at_commit();
DELETE FROM people;
SELECT test.equal(count(*), 2, 'the held values remain') FROM public_audit.audit_log l WHERE l::text ~ 'Ada';

SELECT set_option('public_audit.audit_log', 'on_hold', 'erase');
INSERT INTO people VALUES (2, 'Bob');
DELETE FROM people;
SELECT test.equal(count(*), 0, 'with on_hold = erase, a deletion erases') FROM public_audit.audit_log l WHERE l::text ~ 'Bob';
