-- modules: none
-- slow
-- The audited table notes is dropped and created again, and most of its ids now belong to other
-- users' notes. Then two users are deleted, one of them without an erasure.
\ir ../leftovers.sql
CREATE TABLE users (id int PRIMARY KEY, body text);
\set notes 'CREATE TABLE notes (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, body text)'
:notes;
SELECT audit_tables();
SELECT declare_people('users');
CREATE VIEW logged AS SELECT string_agg(new_data ->> 'body', ' ' ORDER BY id) AS bodies FROM public_audit.audit_log WHERE table_name = 'notes';
INSERT INTO users VALUES (1, 'Ann'), (2, 'Bob'), (3, 'Cy');
INSERT INTO notes VALUES (1, 1, 'Ann1'), (2, 2, 'Bob2'), (3, 1, 'Ann3'), (4, 3, 'Cy4');

DROP TABLE notes;
:notes;
INSERT INTO notes VALUES (1, 2, 'Bob1'), (2, 1, 'Ann2'), (3, 1, 'Ann3'), (4, 2, 'Bob4');
SELECT audit_tables();
SELECT test.erase_at_commit();
UPDATE notes SET body = body || '!' WHERE id < 4;
SELECT test.equal(test.leftovers(), '');

DELETE FROM users WHERE id = 1;
SELECT test.equal(bodies, 'Bob2 Cy4 Bob1!') FROM logged;
SELECT test.equal(test.leftovers(), '');

CALL test.delete_unnoticed(3);
SELECT test.equal(test.leftovers(), 'notes 1/0, users 2/0');
