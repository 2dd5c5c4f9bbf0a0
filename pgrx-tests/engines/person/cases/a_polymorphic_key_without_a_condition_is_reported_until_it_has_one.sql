-- modules: none
-- slow
-- User 1, admin 1 and team 1 each own a page. Page 1 and team 1 each have a file.
\ir ../../../support/hints.sql
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE admins (id int PRIMARY KEY);
CREATE TABLE pages (id int PRIMARY KEY, owner_type text, owner_id int);
CREATE TABLE files (id int PRIMARY KEY, record_type text, record_id int, api_token text);
SELECT audit_tables();
SELECT declare_people('users'), declare_people('admins');
SELECT test.erase_at_commit();
INSERT INTO users VALUES (1);
INSERT INTO admins VALUES (1);
INSERT INTO pages VALUES (1, 'User', 1), (2, 'Admin', 1), (3, 'Team', 1);
INSERT INTO files VALUES (1, 'Page', 1, 'hush'), (2, 'Team', 1, 'hush');
CREATE VIEW test.asked AS SELECT * FROM status() WHERE check_name = 'personal_data' AND detail ~ 'ignores|no row meets';
CREATE FUNCTION test.exported(name text) RETURNS text LANGUAGE sql
RETURN (SELECT string_agg(data ->> 'id', ',' ORDER BY data ->> 'id') FROM export_person_of('users', '1') WHERE table_name = 'public.' || name);

SELECT declare_rows('files', 'record_id', 'no');

-- declare_rows adds the condition for the table of people that declare_parent has named.
SELECT declare_parent('pages', 'owner_id', 'users');
SELECT test.equal(array_agg(object), '{public.pages.owner_id}') FROM test.asked;
SELECT declare_rows('pages', 'owner_id', 'own');
SELECT test.equal(test.exported('pages'), '1'), test.equal(count(*), 0, 'warnings') FROM test.asked;

-- For another parent, the unchanged hint decides nothing, and each of its choices ends the warning.
SELECT declare_parent('files', 'record_id', 'pages');
SELECT hint FROM test.asked \gexec
SELECT test.fails($$SELECT test.exported('files')$$, '55000', 'record_id is polymorphic'), test.equal(array_agg(object), '{public.files.record_id}') FROM test.asked;
BEGIN;
SELECT test.offered(hint, 2) FROM test.asked \gexec
SELECT test.equal(test.exported('files'), '1,2'), test.equal(count(*), 0, 'warnings if all rows count') FROM test.asked;
ROLLBACK;
SELECT test.offered(hint, 1) FROM test.asked \gexec
SELECT test.equal(test.exported('files'), '1'), test.equal(count(*), 0, 'warnings with the condition') FROM test.asked;
SELECT test.equal(count(*), 0, 'exported secrets') FROM export_person_of('users', '1') WHERE data::text ~ 'hush';

-- The hint for a condition that no row meets keeps the parent too.
BEGIN;
UPDATE files SET record_type = 'Document' WHERE id = 1;
SELECT test.offered(hint, 1) FROM test.asked \gexec
SELECT test.equal(test.exported('files'), '1'), test.equal(count(*), 0, 'warnings with the value') FROM test.asked;
ROLLBACK;

DELETE FROM users;
SELECT test.equal(string_agg(key, ',' ORDER BY key), '2,3', 'pages that keep values') FROM audit_feed('pages') WHERE changes IS NOT NULL;
SELECT test.equal(string_agg(key, ',' ORDER BY key), '2', 'files that keep values') FROM audit_feed('files') WHERE changes IS NOT NULL;

-- The same applies to a person's id. It does not to a uuid, or to a column that is named after its table.
SELECT undeclare_people('admins');
CREATE TABLE notes (id int PRIMARY KEY, author_type text, author_id int, page_type text, page_id int, item_type text, item_id uuid);
CREATE TABLE orders (id uuid PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
SELECT declare_personal_data('notes', 'author_id'), declare_parent('notes', 'page_id', 'pages'), declare_parent('notes', 'item_id', 'orders');
SELECT test.equal(array_agg(object), '{public.notes.author_id}') FROM test.asked;
SELECT test.offered(hint, 1) FROM test.asked \gexec
SELECT test.equal(count(*), 0, 'warnings about notes') FROM test.asked;
