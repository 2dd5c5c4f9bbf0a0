-- modules: none
-- slow
-- User 1 and admin 1 exist. announcements.author_id references admins, but the other tables have the ids of users.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE admins (id int PRIMARY KEY);
CREATE TABLE announcements (id int PRIMARY KEY, author_id int NOT NULL REFERENCES admins);
CREATE TABLE diaries (id int PRIMARY KEY, owner_id int, body text);
CREATE TABLE notes (id int PRIMARY KEY, author_id text, body text);
CREATE TABLE flags (id int PRIMARY KEY, user_id int, body text);
CREATE TABLE imports (id int PRIMARY KEY, user_id int, body text);
SELECT audit_tables(), declare_people('users'), test.erase_at_commit();
\ir ../removal_functions.sql
INSERT INTO users VALUES (1);
INSERT INTO admins VALUES (1);
SELECT format('INSERT INTO %s VALUES (1, 1, %1$L)', name) FROM unnest('{diaries,notes,flags,imports}'::text[]) AS name \gexec
SELECT declare_rows('diaries', 'owner_id', 'own');

SELECT declare_personal_data('flags', 'user_id', exported => false);
SELECT declare_rows('imports', 'user_id', 'no');

SELECT declare_people('admins');
SELECT test.fails(call, '22023', 'several tables of people.*declare_parent')
FROM (VALUES ($$SELECT declare_rows('notes', 'author_id', 'own')$$), ($$SELECT declare_personal_data('notes', 'author_id', exported => false)$$)) AS calls (call);
SELECT declare_parent('notes', 'author_id', 'users'), declare_personal_data('notes', 'author_id', exported => false);

ALTER TABLE users RENAME TO accounts;
SELECT declare_rows('diaries', 'owner_id', 'own');
SELECT test.equal(string_agg(data ->> 'body', ' '), 'diaries') FROM export_person_of('accounts', '1');
SELECT test.equal(string_agg(data ->> 'body', ' '), NULL) FROM export_person_of('admins', '1');
DELETE FROM notes \; DELETE FROM flags \; DELETE FROM imports \; DELETE FROM admins;
SELECT test.equal(test.logged('body'), 'diaries, flags, imports, notes');
DELETE FROM accounts;
SELECT test.equal(test.logged('body'), 'imports');
