-- modules: none
-- Two users are deleted during legal holds, which defer their erasure. Before maintain() runs, the
-- table users loses its trigger the first time, and is dropped and recreated the second time.
\ir ../leftovers.sql
CREATE TABLE users (id int PRIMARY KEY, body text);
SELECT audit_tables();
SELECT declare_people('users');
SELECT test.erase_at_commit();
INSERT INTO users VALUES (1, 'Ann'), (2, 'Bob'), (3, 'Cy');
\set hold 'SELECT set_option(''public_audit.audit_log'', ''hold'', ''a lawsuit'')'
\set lift 'SELECT set_option(''public_audit.audit_log'', ''hold'', NULL)'

:hold;
DELETE FROM users WHERE id = 1;
:lift;
DROP TRIGGER "Person_deleted" ON users;
CALL maintain();
SELECT declare_people('users');
CALL maintain();
SELECT test.equal(test.bodies(), 'Bob Cy', 'after a lost trigger');

:hold;
DELETE FROM users WHERE id = 2;
:lift;
DROP TABLE users;
CALL maintain();
CREATE TABLE users (id int PRIMARY KEY, body text);
INSERT INTO users VALUES (3, 'Cy');
CALL maintain();
SELECT audit_tables('{users}');
SELECT declare_people('users');
CALL maintain();
SELECT test.equal(test.bodies(), 'Cy', 'after a rebuilt table');

SELECT undeclare_people('users');
SELECT repeat_erasures();
SELECT test.equal(count(*), 0, 'undeclared people are forgotten') FROM community_state.erasure;
