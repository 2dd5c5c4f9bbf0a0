-- modules: none
-- User 1 and admin 1 exist. announcements.author_id references admins, but diaries and notes have the ids of users.
\ir ../answers.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE admin_users (id int PRIMARY KEY);
CREATE TABLE announcements (id int PRIMARY KEY, author_id int NOT NULL REFERENCES admin_users, body text);
CREATE TABLE posts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users, body text);
CREATE TABLE diaries (id int PRIMARY KEY, author_id int, body text);
CREATE TABLE notes (id int PRIMARY KEY, author_id int, body text);
CREATE TABLE drafts (id int PRIMARY KEY, user_id int, body text);
CREATE TABLE memos (id int PRIMARY KEY, author_id int, author_type text, body text);
SELECT audit_tables(), declare_people('users'), declare_people('admin_users');
SELECT test.erase_at_commit();
INSERT INTO users VALUES (1);
INSERT INTO admin_users VALUES (1);
INSERT INTO diaries VALUES (1, 1, 'diary');
INSERT INTO notes VALUES (1, 1, 'note');
INSERT INTO drafts VALUES (1, 1, 'draft');
INSERT INTO memos VALUES (1, 1, 'AdminUser', 'memo'), (2, 1, 'User', 'other');
CREATE FUNCTION test.exported(people regclass) RETURNS text
RETURN (SELECT string_agg(data ->> 'body', ' ' ORDER BY data ->> 'body') FROM export_person_of(people, '1'));
SELECT test.holds(hint ~ $$'public.diaries', 'author_id', 'public.users'$$ AND hint ~ $$'public.diaries', 'author_id', 'public.admin_users'$$, hint) FROM test.asked;

-- A type column confirms the namesake, and user_id means users.
SELECT test.fails($$SELECT declare_rows('diaries', 'author_id', 'own')$$, '22023', 'several tables of people');
SELECT declare_rows('memos', 'author_id', 'own');
SELECT declare_rows('drafts', 'user_id', 'own'), declare_personal_data('notes', 'author_id', exported => false);
SELECT test.equal(test.exported('admin_users'), 'memo'), test.equal(test.exported('users'), 'draft');
SELECT test.holds(detail ~ 'notes.author_id has no foreign key, and fits several', detail) FROM test.asked;
DELETE FROM notes;
DELETE FROM admin_users;
SELECT test.equal(count(*), 3, 'entries with values') FROM public_audit.audit_log WHERE concat(old_data, new_data) ~ 'diary|note';

-- The offered calls end the questions, and export no more than was declared.
SELECT DISTINCT found[1] FROM test.asked, regexp_matches(hint, $$SELECT community_core.declare_parent\([^)]*'public.users'\)(?:; SELECT [^;]*)?$$, 'g') AS found \gexec
SELECT test.equal(detail, ''), test.equal(test.exported('users'), 'diary draft') FROM test.asked;
DELETE FROM users;
SELECT test.equal(count(*), 0, 'entries with values') FROM public_audit.audit_log WHERE concat(old_data, new_data) ~ 'diary|note';
