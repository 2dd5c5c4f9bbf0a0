-- modules: none
-- slow
-- User 1 and team 1 each have a note and an action. The model Team has set its own table name.
\ir ../../../support/hints.sql
SET search_path = public, community_core;
CREATE TABLE django_content_type (id int PRIMARY KEY, app_label text, model text);
CREATE TABLE auth_user (id int PRIMARY KEY);
CREATE TABLE teams (id int PRIMARY KEY, user_id int NOT NULL REFERENCES auth_user ON DELETE CASCADE);
CREATE TABLE notes (id int PRIMARY KEY, content_type_id int REFERENCES django_content_type, object_id int, user_id int);
CREATE TABLE actions (id int PRIMARY KEY, target_content_type_id int, target_object_id int, actor_content_type_id int, actor_object_id text);
SELECT audit_tables('{auth_user,teams,notes,actions}');
SELECT declare_people('auth_user');
SELECT test.erase_at_commit();
INSERT INTO auth_user VALUES (1), (2);
INSERT INTO teams VALUES (1, 2);
CREATE VIEW test.asked AS SELECT * FROM status() WHERE check_name = 'personal_data' AND detail ~ 'ignores|no row meets';
CREATE FUNCTION test.exported(name text) RETURNS text LANGUAGE sql
RETURN (SELECT string_agg(data ->> 'id', ',' ORDER BY data ->> 'id') FROM export_person_of('auth_user', '1') WHERE table_name = 'public.' || name);

SELECT declare_rows('actions', 'actor_object_id', 'no'), declare_rows('django_content_type', 'notes.content_type_id', 'no');

-- A column beside the generic key is no part of it.
SELECT declare_personal_data('notes', 'user_id');
SELECT test.equal(count(*), 0, 'warnings about user_id') FROM test.asked;

-- Django stores the content types only after its migrations.
SELECT declare_parent('notes', 'object_id', 'auth_user');
SELECT test.equal(array_agg(hint ~ 'Pass a condition on content_type_id'), '{t}') FROM test.asked;
INSERT INTO django_content_type VALUES (4, 'auth', 'user'), (5, 'legacy', 'user'), (7, 'app', 'team');
INSERT INTO notes VALUES (1, 4, 1), (2, 7, 1);
INSERT INTO actions VALUES (1, NULL, NULL, 4, '1'), (2, 4, 2, 7, '1'), (3, 7, 1, 4, '2');

SELECT hint FROM test.asked \gexec
SELECT test.fails($$SELECT test.exported('notes')$$, '55000', 'content_type_id = 4'), test.equal(array_agg(object), '{public.notes.object_id}') FROM test.asked;
SELECT test.offered(hint, 1) FROM test.asked \gexec
SELECT declare_rows('notes', 'object_id', 'own');
SELECT test.equal(test.exported('notes'), '1'), test.equal(count(*), 0, 'warnings with the condition') FROM test.asked;

-- Each of two generic keys gets its own content type, also for a parent with another table name.
SELECT declare_personal_data('actions', 'actor_object_id'), declare_parent('actions', 'target_object_id', 'teams');
SELECT test.equal(array_agg(substring(hint FROM 'condition => ''(.*?)''') ORDER BY object),
                  '{"actor_content_type_id = 4","target_content_type_id = 7"}') FROM test.asked;
SELECT test.offered(hint, 1) FROM test.asked \gexec
SELECT test.equal(test.exported('actions'), '1'), test.equal(count(*), 0, 'warnings about actions') FROM test.asked;

DELETE FROM auth_user WHERE id = 1;
SELECT test.equal(string_agg(key, ',' ORDER BY key), '2', 'notes that keep values') FROM audit_feed('notes') WHERE changes IS NOT NULL;
SELECT test.equal(string_agg(key, ',' ORDER BY key), '2,3', 'actions that keep values') FROM audit_feed('actions') WHERE changes IS NOT NULL;
