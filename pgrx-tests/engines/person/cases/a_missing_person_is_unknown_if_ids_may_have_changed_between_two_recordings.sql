-- modules: none
-- slow
-- One user is deleted without an erasure. Another gets a new id while auditing is stopped, and
-- users is later recreated with UUID keys. The search for leftovers runs after each step.
\ir ../leftovers.sql
CREATE TABLE users (id int PRIMARY KEY, body text);
CREATE TABLE flags (id int PRIMARY KEY, user_id text, body text);
SELECT audit_tables();
SELECT declare_people('users');
SELECT declare_personal_data('flags', 'user_id');
INSERT INTO users VALUES (1, 'Ann'), (2, 'Bob');
INSERT INTO flags VALUES (1, '1', 'Ann1'), (2, '2', 'Bob1'), (3, 'system', 'robot');
DELETE FROM flags;
CALL test.delete_unnoticed(2);

SELECT stop_audit_changes('users');
UPDATE users SET id = 10;
SELECT test.equal(test.leftovers(), 'flags 2/2, users 2/1', 'only the logged deletion is a departure');
SELECT audit_tables('{users}');
SELECT test.equal(test.leftovers(), 'flags 2/2, users 2/1');

DROP TABLE users;
CREATE TABLE users (id uuid PRIMARY KEY, body text);
INSERT INTO users VALUES (test.id(1), 'Ann');
SELECT audit_tables('{users}');
SELECT declare_people('users');
SELECT test.erase_at_commit();
SELECT test.equal(test.leftovers(), 'flags 2/2, users 2/1', 'ids of the former type still count');

INSERT INTO users VALUES (test.id(3), 'Cy');
SET session_replication_role = replica;
DELETE FROM users WHERE body = 'Cy';
RESET session_replication_role;
SELECT test.equal(test.leftovers(), 'flags 2/2, users 3/1', 'entries since the restart are not in doubt');
SELECT settle_leftovers('users', 'erase_departed'), settle_leftovers('flags', 'erase_departed');
SELECT test.equal(test.bodies(), 'Ann Ann1 robot');
