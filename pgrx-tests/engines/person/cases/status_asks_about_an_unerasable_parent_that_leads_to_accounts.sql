-- modules: none
\ir ../answers.sql
CREATE SCHEMA auth;
CREATE TABLE auth.users (id uuid PRIMARY KEY);
CREATE TABLE lists (id int PRIMARY KEY, user_id uuid REFERENCES auth.users ON DELETE CASCADE);
CREATE TABLE tasks (id int PRIMARY KEY, list_id int REFERENCES lists ON DELETE CASCADE, body text);
SELECT audit_changes('tasks', erasable => true);
SELECT audit_changes('lists', erasable => false);
SELECT declare_personal_data('lists', 'user_id'), declare_personal_data('tasks', 'list_id', holds => 'parent');
SELECT test.holds(detail ~ '^public.tasks.list_id leads .*lists.*no erasable recording', 'the parent is reported')
FROM test.asked;

SELECT test.answer('audit_changes');
SELECT test.equal(detail, '') FROM test.asked;
