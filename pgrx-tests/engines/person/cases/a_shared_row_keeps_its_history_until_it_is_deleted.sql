-- modules: none
-- Posts and their media stay public when their author is anonymized or deleted. Reviews have no foreign key.
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, body text);
CREATE TABLE media (id int PRIMARY KEY, post_id int REFERENCES posts ON DELETE CASCADE, body text);
CREATE TABLE reviews (id int PRIMARY KEY, user_id int, body text);
CREATE TABLE stars (id int PRIMARY KEY, review_id int NOT NULL REFERENCES reviews, body text);
\ir ../logged.sql
SELECT declare_rows('posts', 'user_id', 'shared'), declare_rows('media', 'post_id', 'own'),
       declare_rows('reviews', 'user_id', 'shared'), declare_rows('stars', 'review_id', 'own');
SELECT test.equal(string_agg(table_name, ' '), 'public.posts public.reviews') FROM personal_data() WHERE erasure ~ 'shared.*deleted rows.*kept';
INSERT INTO users VALUES (1);
INSERT INTO posts VALUES (1, 1, 'public'), (2, 1, 'withdrawn');
INSERT INTO media VALUES (1, 1, 'photo'), (2, 2, 'selfie');
INSERT INTO reviews VALUES (1, 1, 'review');
INSERT INTO stars VALUES (1, 1, 'star');
DELETE FROM posts WHERE id = 2;
SELECT test.equal(test.exported('1'), 'photo public review star');

BEGIN;
SELECT test.equal(string_agg(e::text, ' '), '(public.media,2,0) (public.posts,2,1) (public.reviews,0,1) (public.users,1,0)')
FROM erase_person('users', '1') AS e;
SELECT test.equal(texts, 'photo public review star') FROM test.logged;
ROLLBACK;
DELETE FROM users;
SELECT test.equal(texts, 'photo public review star') FROM test.logged;

-- The hint for a new secret repeats the answer, and does not turn it into 'own'.
ALTER TABLE posts ADD api_token text;
SELECT substring(hint FROM 'SELECT community_core.declare_rows[^;]*') FROM status() WHERE detail ~ 'api_token' AND hint ~ 'declare_rows' \gexec
SELECT test.equal(exclude, '{api_token}'), test.holds(erasure ~ 'shared') FROM personal_data() WHERE table_name = 'public.posts';
