-- modules: none
-- slow
-- Tables with a secret, a polymorphic key and a referenced poll get one answer after another.
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE polls (id int PRIMARY KEY, body text);
CREATE TABLE posts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users, poll_id int REFERENCES polls, api_token text, ip text, body text);
CREATE TABLE files (id int PRIMARY KEY, owner_type text, owner_id int, body text);
CREATE TABLE tags (id int PRIMARY KEY, post_id int, body text);
\ir ../logged.sql
INSERT INTO users VALUES (1);
INSERT INTO polls VALUES (1, 'poll');
INSERT INTO posts VALUES (7, 1, 1, 'hush', '::1', 'post');
INSERT INTO files VALUES (1, 'User', 1, 'file'), (2, 'Team', 1, 'other');
INSERT INTO tags VALUES (1, 1, 'other'), (2, 7, 'tag');

SELECT test.fails($$SELECT declare_rows('posts', 'user_id', 'yes')$$, '22023'),
       test.fails($$SELECT declare_rows('posts', 'user_id', NULL)$$, '22004'),
       test.fails($$SELECT declare_rows('posts', 'writer', 'own')$$, '42703'),
       test.fails($$SELECT declare_rows('polls', 'public.posts.user_id', 'own')$$, '42703'),
       test.fails($$SELECT declare_rows('users', 'public.posts.user_id', 'no')$$, '22023', 'table of people'),
       test.fails($$SELECT declare_rows('tags', 'post_id', 'own')$$, '22023', 'declare_parent');
SELECT declare_parent('tags', 'post_id', 'posts');
SELECT declare_rows('tags', 'post_id', 'shared'), declare_rows('files', 'owner_id', 'own'), declare_rows('posts', 'user_id', 'own');
SELECT declare_rows('polls', 'posts.poll_id', 'no');
SELECT test.equal(test.exported('1'), 'file post tag');
SELECT test.equal(exclude, '{api_token}') FROM personal_data() WHERE table_name = 'public.posts';

-- No later answer reveals a column that was excluded by hand.
SELECT declare_personal_data('posts', 'user_id', exclude => '{api_token,ip}');
SELECT declare_rows('posts', 'user_id', 'no');
SELECT test.equal(test.exported('1'), 'file');
SELECT declare_rows('posts', 'user_id', 'own');
SELECT test.equal(exclude, '{api_token,ip}') FROM personal_data() WHERE table_name = 'public.posts';

CREATE VIEW test.of_polls AS
SELECT string_agg(column_name || ' ' || holds, ', ') FROM personal_data() WHERE table_name = 'public.polls' OR holds = 'owned';
SELECT declare_rows('polls', 'public.posts.poll_id', 'own');
SELECT test.equal(test.exported('1'), 'file poll post tag');
SELECT declare_rows('polls', 'posts.poll_id', 'no');
SELECT test.equal(test.exported('1'), 'file post tag'), test.equal((TABLE test.of_polls), 'id nobody');
SELECT erase_person('users', '1');
SELECT test.equal(texts, 'other poll tag') FROM test.logged;
SELECT declare_rows('polls', 'public.posts.poll_id', 'own');
SELECT test.equal(test.exported('1'), 'file poll post tag'), test.equal((TABLE test.of_polls), 'poll_id owned');
