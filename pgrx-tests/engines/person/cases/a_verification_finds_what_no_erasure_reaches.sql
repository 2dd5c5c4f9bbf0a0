-- modules: none
-- Users are deleted who have data in a table with non-erasable entries, an unaudited table and a
-- formerly audited one. verify_erasure looks for it, and then for text inside composite and json
-- values.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE TABLE not_erasable (id int PRIMARY KEY, post_id int REFERENCES posts ON DELETE CASCADE);
CREATE TABLE not_recorded (post_id int);
CREATE TABLE stopped (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE TABLE dropped (id int PRIMARY KEY);
SELECT audit_changes(name, erasable => true) FROM unnest('{users,posts,stopped,dropped}'::regclass[]) AS name;
SELECT count(*) FROM declare_people('users');
SELECT audit_changes('not_erasable', erasable => false), declare_parent('not_recorded', 'post_id', 'posts');
INSERT INTO users VALUES (1), (2), (3);
INSERT INTO posts VALUES (10, 1), (20, 2);
INSERT INTO not_erasable VALUES (1, 10);
INSERT INTO not_recorded VALUES (10), (20);
INSERT INTO stopped VALUES (1, 1), (2, 3);
INSERT INTO dropped VALUES (1);
SELECT stop_audit_changes('stopped');
SELECT test.erase_at_commit();
DROP TABLE dropped;
DELETE FROM posts;
DELETE FROM users WHERE id = 1;
SELECT test.equal(string_agg(concat_ws(' ', table_name, found_in, count), ', '),
                  'public.not_erasable log 2, public.not_recorded table 1') FROM verify_erasure('users', '1');

-- One search for two people cannot tell whose post it has found.
DELETE FROM users;
\set verify 'SELECT count(*) FROM community_core.verify_erasure(''users'', ''2'')'
\set said `psql -qXAt -c :'verify' 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*not_recorded has rows of one of several', :'said');
DELETE FROM not_recorded;
\set said `psql -qXAt -c :'verify' 2>&1`
SELECT test.equal(:'said', '0', 'findings, without a warning');

CREATE TYPE contact AS (mail text);
CREATE TABLE letters AS SELECT ROW('ada@example.org')::contact AS sender, ARRAY[ROW('ada@example.org')::contact] AS copies,
    '["cut \ud83d", "\\ud83d", "ada\u0040example.org"]'::json AS cut, '"Ada \ud83d\ude00"'::json AS whole;
SELECT test.equal(string_agg(column_name, ' '), 'copies cut sender whole')
FROM verify_erasure('users', '2', ARRAY['ada@example.org', U&'Ada \+01F600']);
