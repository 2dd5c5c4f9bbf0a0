-- modules: none
-- slow
-- An owner who is no superuser declares users, whose ids are those of accounts. A later migration adds fraud_flags.
\ir ../../audit/warnings.sql
CREATE SCHEMA auth;
CREATE TABLE auth.users (id uuid PRIMARY KEY);
CREATE TABLE users (id uuid PRIMARY KEY REFERENCES auth.users);
CREATE TABLE posts (id int PRIMARY KEY, "authorId" uuid NOT NULL REFERENCES users);
CREATE TABLE carts (id int PRIMARY KEY, user_id uuid REFERENCES users ON DELETE CASCADE);
CREATE TABLE orders (id int PRIMARY KEY, user_id uuid REFERENCES users);
CREATE TABLE patients (id int PRIMARY KEY, physician_user_id uuid NOT NULL REFERENCES users);
CREATE TABLE leads (id int PRIMARY KEY, created_by uuid REFERENCES users ON DELETE CASCADE);
CREATE TABLE sessions (id int PRIMARY KEY, user_id uuid NOT NULL REFERENCES users);
CREATE TABLE bans (id int PRIMARY KEY, user_id uuid NOT NULL REFERENCES users, banned_by uuid REFERENCES users);
CREATE VIEW answered AS SELECT string_agg(substr(table_name, 8), ' ') FROM personal_data() WHERE exported;
SELECT test.equal(string_agg(substr(table_name, 8) || '.' || column_name, ' '), 'carts.user_id posts.authorId users.id') FROM declare_people('users');

CREATE TABLE fraud_flags (id int PRIMARY KEY, user_id uuid NOT NULL REFERENCES users ON DELETE CASCADE);
SELECT count(*) FROM declare_people('users');
SELECT test.equal((TABLE answered), 'carts posts users');

INSERT INTO auth.users VALUES (test.id(1));
INSERT INTO users VALUES (test.id(1));
INSERT INTO posts VALUES (1, test.id(1));
SELECT test.equal(count(*), 2, 'rows of the person') FROM export_person_of('users', test.id(1)::text);
RESET SESSION AUTHORIZATION;
SELECT test.equal(string_agg(table_name, ' '), 'auth.users') FROM export_person(test.id(1));

SELECT declare_personal_data('posts', 'id', holds => 'nobody');
SELECT test.equal((TABLE answered), 'carts users');
SELECT declare_rows('orders', 'user_id', 'own');
SELECT undeclare_people('users');
SELECT test.equal(string_agg(tgrelid::regclass::text, ' ' ORDER BY tgrelid), 'posts orders') FROM pg_trigger WHERE tgname ~ '^personal_data';
