-- modules: none
-- notes.writer has no foreign key, and its table has a different owner than auth.users.
SET search_path = public, community_core;
CREATE SCHEMA auth;
CREATE TABLE auth.users (id uuid PRIMARY KEY, email text);
ALTER TABLE auth.users OWNER TO pg_database_owner;
GRANT USAGE ON SCHEMA auth TO pg_database_owner;
CREATE TABLE notes (id int PRIMARY KEY, writer uuid, reader uuid REFERENCES auth.users ON DELETE SET NULL);
CREATE TABLE pages (id int PRIMARY KEY, note_id int REFERENCES notes);
CREATE TABLE drafts (id int PRIMARY KEY, writer uuid);
CREATE TABLE visits (id int PRIMARY KEY, visitor uuid REFERENCES auth.users ON DELETE CASCADE);
SELECT declare_personal_data('notes', 'writer'), declare_personal_data('notes', 'reader');
SELECT declare_personal_data('pages', 'note_id', holds => 'parent');
SELECT declare_personal_data('drafts', 'writer', exported => false), declare_personal_data('visits', 'visitor');
SELECT declare_people('auth.users');
INSERT INTO auth.users VALUES (test.id(1)), (test.id(2));
INSERT INTO notes VALUES (1, test.id(1), NULL), (2, test.id(2), NULL), (3, test.id(1), test.id(1));
INSERT INTO pages VALUES (10, 1), (20, 2);
INSERT INTO drafts VALUES (100, test.id(1));

SELECT test.equal(string_agg(data ->> 'id', ' ' ORDER BY (data ->> 'id')::int), '1 3 10', 'each exported row appears once')
FROM export_person_of('auth.users', test.id(1)::text) WHERE table_name <> 'auth.users';

DELETE FROM auth.users WHERE id = test.id(1);
SELECT test.equal(string_agg(format('%s.%s=%s', table_name, column_name, count), ' ' ORDER BY table_name),
                  'public.drafts.writer=1 public.notes.writer=2 public.pages.note_id=1')
FROM verify_erasure('auth.users', test.id(1)::text);
