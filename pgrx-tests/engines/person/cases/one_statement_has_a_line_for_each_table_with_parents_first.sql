-- modules: none
-- slow
-- A forum has ambiguous keys, children, a poll that a post references, and keys that need no answer.
-- Its owner, who is no superuser, fills in the statement of doctor().
\ir ../lines.sql
\ir ../../../operations/report.sql
\ir ../../audit/warnings.sql
CREATE TABLE users (id int PRIMARY KEY, inviter_id int REFERENCES users);
CREATE TABLE letters (id int PRIMARY KEY, checked_by int NOT NULL REFERENCES users, sender_id int REFERENCES users, recipient_id int REFERENCES users);
CREATE TABLE bans (id int PRIMARY KEY, banner_id int REFERENCES users, user_id int REFERENCES users);
CREATE TABLE themes (id int PRIMARY KEY);
CREATE TABLE polls (id int PRIMARY KEY, theme_id int REFERENCES themes ON DELETE SET NULL);
CREATE TABLE votes (user_id int REFERENCES users, poll_id int REFERENCES polls, PRIMARY KEY (user_id, poll_id));
CREATE TABLE posts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users, quiz int REFERENCES polls, poll_id int REFERENCES polls, body text);
CREATE TABLE media (id int PRIMARY KEY, reviewer_id int NOT NULL REFERENCES users, post_id int NOT NULL REFERENCES posts);
CREATE TABLE crops (id int PRIMARY KEY, image int NOT NULL REFERENCES media);
CREATE TABLE likes (id int PRIMARY KEY, post_id int NOT NULL REFERENCES posts, user_id int NOT NULL REFERENCES users);
CREATE TABLE credits (LIKE likes INCLUDING ALL, FOREIGN KEY (post_id) REFERENCES posts, FOREIGN KEY (user_id) REFERENCES users);
CREATE TABLE pages (id int PRIMARY KEY, updated_by int REFERENCES users);
CREATE TABLE clicks (id int PRIMARY KEY, user_id int, target_user_id int);
CREATE TABLE invitations (id int PRIMARY KEY, email text);
SELECT audit_tables();
SELECT declare_people('users');
CALL maintain();

SELECT test.equal(test.listed(), 'bans:banner_id or user_id clicks:target_user_id or user_id letters:recipient_id or sender_id or checked_by '
                                 'media:post_id crops:image pages:updated_by polls:posts.poll_id themes:polls.theme_id');
SELECT test.equal(note, 'child of posts, or reviewer_id of public.media') FROM test.lines WHERE t = 'public.media';
SELECT test.equal(note, 'or public.posts.quiz, or public.votes.poll_id') FROM test.lines WHERE t = 'public.polls';
SELECT test.holds(detail ~ name, name) FROM status(), unnest('{likes.post_id,credits.post_id,users.inviter_id,invitations}'::text[]) AS name
WHERE check_name = 'personal_data_left_out';

SELECT report, test.sql_of(report) AS statement FROM test.report() AS report \gset
SELECT test.equal(regexp_count(:'statement', ';'), 1, 'statements'),
       test.holds(:'report' ~ 'by declare_people:.*likes.user_id.*No key.*invitations', :'report');
SELECT test.fails(replace(:'statement', 'NULL,', '''mine'','), '22023', 'own, shared and no');
SELECT replace(regexp_replace(:'statement', ' or \w+', '', 'g'), 'NULL,', '''own'',') \gexec
SELECT test.equal(test.report(), 'No problems found.');

-- Only a later key raises a question.
ALTER TABLE letters ADD courier_id int REFERENCES users;
SELECT test.equal(test.listed(), 'letters:courier_id'), test.reply('letters', 'no');

-- A revision copies the post of another user, so it keeps its question and its calls.
CREATE TABLE post_histories (id int PRIMARY KEY, post_id int NOT NULL REFERENCES posts, user_id int NOT NULL REFERENCES users);
SELECT audit_tables();
SELECT declare_rows('post_histories', 'user_id', 'own');
SELECT substring(hint FROM 'deleted revisions[^:]*: ([^;]*)') FROM test.warnings WHERE detail ~ '^public.post_histories.post_id refers' \gexec
SELECT test.equal(test.warned(), NULL);

-- A second table of people adds its lines to the same statement.
CREATE TABLE staff (id int PRIMARY KEY);
CREATE TABLE shifts (id int PRIMARY KEY, giver int REFERENCES staff, taker int REFERENCES staff);
ALTER TABLE bans ADD witness_id int REFERENCES users;
SELECT audit_tables();
SELECT declare_people('staff');
SELECT test.holds(sql ~ '^[^;]*bans[^;]*shifts[^;]*;$', sql) FROM test.sql_of(test.report()) AS sql;
