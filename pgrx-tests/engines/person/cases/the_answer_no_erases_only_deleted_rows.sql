-- modules: none
-- slow
-- Each kind of key has a table with a live and a deleted row. The person is erased under the defaults, and again
-- after every key was answered with 'own' and then with 'no'.
SET search_path = public, community_core;
CREATE SCHEMA auth;
CREATE TABLE auth.users (id uuid PRIMARY KEY);
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
INSERT INTO users VALUES (1);
INSERT INTO posts VALUES (1, 1);
CREATE TABLE test.kinds AS
SELECT 't' || row_number() OVER () AS name, key, parent || rule AS definition
FROM (VALUES ('user_id', 'users'), ('created_by', 'users'), ('updated_by', 'users'), ('post_id', 'posts')) AS keys (key, parent),
     unnest(ARRAY['', ' NOT NULL', ' ON DELETE CASCADE', ' ON DELETE SET NULL']) AS rule;
SELECT format('CREATE TABLE %s (id int PRIMARY KEY, %s int REFERENCES %s)', name, key, definition) FROM test.kinds \gexec
CREATE TABLE lists (id int PRIMARY KEY, account uuid REFERENCES auth.users, user_id int REFERENCES users);
SELECT audit_tables();
SELECT declare_people('users'), test.erase_at_commit();
SELECT format('INSERT INTO %s VALUES (1, 1), (2, 1); DELETE FROM %1$s WHERE id = 2', name) FROM test.kinds \gexec

BEGIN;
SELECT jsonb_object_agg(table_name, erased) AS by_default FROM erase_person('users', '1') \gset
ROLLBACK;
SELECT declare_rows(name, key, 'own') FROM test.kinds;
SELECT declare_rows(name, key, 'no') FROM test.kinds;
SELECT test.equal(string_agg(table_name, ' ') FILTER (WHERE erased > coalesce((:'by_default'::jsonb ->> table_name)::int, 0)), 'public.t1 public.t2', 'nullable keys that erase only after an answer'),
       test.equal(count(*) FILTER (WHERE erased = 2), 10, 'tables that still lose their deleted row')
FROM erase_person('users', '1');

-- The other key does not become the table's only one, which would be exported.
SELECT declare_rows('lists', 'account', 'no');
SELECT test.equal(string_agg(concat_ws(' ', column_name, exported, stays), ', '), 'account f t, user_id f f')
FROM personal_data() WHERE table_name = 'public.lists';
INSERT INTO lists VALUES (1, NULL, 1);
SELECT test.fails($$SELECT export_person_of('users', '1')$$, '55000', 'lists.user_id');
SELECT declare_rows('lists', 'user_id', 'no');
SELECT test.equal(string_agg(table_name, ' '), 'public.posts public.users') FROM export_person_of('users', '1');
