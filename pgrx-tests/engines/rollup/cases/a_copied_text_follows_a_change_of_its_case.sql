-- modules: none
-- Posts copy their author's name, which is a citext, and a title whose collation differs from that of its copy.
SET search_path = public, community_core;
CREATE EXTENSION citext;
CREATE TABLE users (id int PRIMARY KEY, name citext UNIQUE, title text COLLATE "POSIX");
CREATE TABLE posts (id int PRIMARY KEY, user_id int REFERENCES users, author_name citext, author_title text COLLATE "C");
CREATE INDEX ON posts (user_id);
SELECT create_rollup('posts', 'author_name', 'max(name)', 'users', '{id}', '{user_id}');
INSERT INTO users VALUES (1, 'ada', 'countess');
INSERT INTO posts (id, user_id) VALUES (1, 1), (2, 1);
UPDATE users SET name = 'Ada';
SELECT test.equal(string_agg(author_name::text, ' '), 'Ada Ada') FROM posts;

SELECT create_rollup('posts', 'author_title', 'max(title)', 'users', '{id}', '{user_id}');
INSERT INTO posts (id, user_id) VALUES (3, 1);
UPDATE users SET title = 'Countess';
SELECT test.equal(count(*), 3) FROM posts WHERE author_title = 'Countess';
SELECT test.equal(count(*), 0, 'wrong copies') FROM verify_counters();
