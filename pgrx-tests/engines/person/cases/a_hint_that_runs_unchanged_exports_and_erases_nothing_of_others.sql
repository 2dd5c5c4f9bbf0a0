-- modules: none
-- slow
-- Each row with the body "other" has Ada's id somewhere, and is not hers.
CREATE TABLE users (id int PRIMARY KEY, body text);
CREATE TABLE contacts (id int PRIMARY KEY);
CREATE TABLE boards (id int PRIMARY KEY, owner_id int NOT NULL REFERENCES users ON DELETE CASCADE, body text);
CREATE TABLE cards (id int PRIMARY KEY, board_id int NOT NULL REFERENCES boards, updated_by int REFERENCES users, body text);
CREATE TABLE replies (id int PRIMARY KEY, board_id int REFERENCES boards, user_id int NOT NULL REFERENCES users, body text);
CREATE TABLE plans (id int PRIMARY KEY, owner_type text, owner_id int, body text);
CREATE TABLE "odd */ notes" (id int PRIMARY KEY, user_id int, checked_by_user_id int, body text);
CREATE TABLE complaints (id int PRIMARY KEY, accused_id int NOT NULL REFERENCES users, created_by int NOT NULL REFERENCES users, body text);
CREATE TABLE likes (user_id int REFERENCES users, liked_id int REFERENCES users, yes boolean, body text, PRIMARY KEY (user_id, liked_id));
CREATE TABLE matches (user_id int REFERENCES users, other_id int REFERENCES users, PRIMARY KEY (user_id, other_id), CHECK (user_id < other_id));
\ir ../logged.sql
\ir ../lines.sql
CREATE TABLE api_token (key text PRIMARY KEY, user_id int NOT NULL REFERENCES users, body text);
SELECT set_option('audit_log', 'accepted', 'public.api_token.key');
SELECT audit_changes('api_token');
SELECT create_mutual_choice('likes', '{}', 'user_id', 'liked_id', 'yes', 'matches');
\set said `PGOPTIONS= psql -qXAt -c "SELECT FROM community_core.declare_people('users'), community_core.declare_people('contacts') c" 2>&1`
SELECT test.holds(:'said' ~ 'open questions' AND :'said' !~ 'liked_id', :'said');
INSERT INTO users VALUES (1, 'ada'), (2, NULL);
INSERT INTO boards VALUES (1, 1, 'ada'), (2, 2, NULL);
INSERT INTO cards VALUES (1, 1, 2, 'card'), (2, 2, 1, 'other');
INSERT INTO replies VALUES (1, 1, 2, 'other');
INSERT INTO plans VALUES (1, 'Team', 1, 'other'), (2, 'User', 1, 'plan');
INSERT INTO "odd */ notes" VALUES (1, 2, 1, 'other');
INSERT INTO complaints VALUES (1, 1, 2, 'other');
INSERT INTO api_token VALUES ('k', 1, 'token');
INSERT INTO likes VALUES (2, 1, true, 'other');

SELECT hint FROM test.questions \gexec
SELECT test.equal(string_agg(name[1], ' ' ORDER BY name[1] COLLATE "C"), 'api_token.user_id cards.board_id cards.updated_by complaints.accused_id '
                  'complaints.created_by likes.user_id matches.other_id matches.user_id plans.owner_id', 'nothing is settled')
FROM test.questions, regexp_matches(detail, 'public\.(\w+\.\w+)', 'g') name;
SELECT hint FROM test.questions \gexec
SELECT test.fails($$SELECT test.exported('1')$$, '55000', '');
DELETE FROM cards;
SELECT erase_person('users', '1');
SELECT test.equal(count(*), 6) FROM audit_log WHERE new_data ->> 'body' = 'other';
SELECT test.equal(texts, 'other plan token') FROM test.logged;
SELECT test.holds(test.remains('1') ~ 'likes.liked_id key 1', test.remains('1'));

-- The answer for a polymorphic key exports no row of another, and no line offers the chosen person's key.
ALTER TABLE "odd */ notes" RENAME TO notes;
SELECT declare_rows('notes', 'user_id', 'own');
SELECT substring(hint FROM 'if the rows are the person''s: ([^\n]*?); otherwise') FROM test.questions \gexec
SELECT test.equal(count(*), 0, 'offers of liked_id') FROM test.lines WHERE c || note ~ 'liked_id';
SELECT declare_rows(t, c, 'no') FROM test.lines;
SELECT test.equal(test.exported('1'), 'ada plan');
SELECT test.equal(string_agg(detail, '; '), NULL) FROM test.questions;
