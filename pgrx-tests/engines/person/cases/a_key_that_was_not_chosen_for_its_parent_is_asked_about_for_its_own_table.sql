-- modules: none
\ir ../lines.sql
SET client_min_messages = error;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE polls (id int PRIMARY KEY, body text);
CREATE TABLE posts (id int PRIMARY KEY, body text, user_id int REFERENCES users, poll_id int REFERENCES polls);
CREATE TABLE comments (id int PRIMARY KEY, body text, post_id int REFERENCES posts, survey int REFERENCES polls);
SELECT community_core.declare_people('users');
SELECT test.equal(note, 'or public.comments.survey') FROM test.lines WHERE t = 'public.polls';

SELECT test.reply('posts', 'own');
SELECT test.reply('comments', 'no');
SELECT community_core.declare_rows('polls', 'posts.poll_id', 'own');
SELECT test.equal(test.listed(), 'comments:survey');

SELECT test.reply('comments', 'no');
SELECT test.equal(test.listed(), NULL);
