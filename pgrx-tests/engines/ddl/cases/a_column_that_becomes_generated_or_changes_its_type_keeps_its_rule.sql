-- modules: none
-- A protected column of posts is replaced by a generated one, and a column with a value rule by one
-- of another type. Then migrations try types that the rule and a counter's filter cannot use.
\ir ../session.sql
CREATE TABLE posts (id int PRIMARY KEY, up int DEFAULT 2, score int DEFAULT 0, email text, day date, site int);
GRANT ALL ON posts TO authenticated;
SELECT community_core.protect_columns('posts', maintained => '{score}');
SELECT community_core.create_value_rules('posts', '{"email": "email"}');
SELECT test.commits('ALTER TABLE posts DROP score; ALTER TABLE posts ADD score int GENERATED ALWAYS AS (up + 1) STORED');
SELECT test.commits('ALTER TABLE posts DROP email; ALTER TABLE posts ADD email varchar(254)');
SET ROLE authenticated;
INSERT INTO posts (id, email) VALUES (1, 'ada@example.org');
UPDATE posts SET up = 5;
SELECT test.equal(score, 6, 'generated score') FROM posts;
SELECT test.fails($$UPDATE posts SET email = 'no address'$$, '23514');
RESET ROLE;
SELECT test.is_refused('ALTER TABLE posts ALTER email TYPE jsonb USING to_jsonb(email)', 'drop_value_rules');

-- The stored filter would compare by the time zone of each session.
CREATE TABLE sites (id int PRIMARY KEY, posts int NOT NULL DEFAULT 0);
SELECT community_core.create_counter('posts', 'site', 'sites', 'posts', filter => $$day >= '2026-03-01'$$);
SELECT test.is_refused('ALTER TABLE posts ALTER day TYPE timestamptz', 'can change while the row stays');

CREATE TRIGGER by_hand BEFORE INSERT ON sites FOR EACH ROW EXECUTE FUNCTION community_core.apply_value_rules('{"columns": 7}');
SELECT test.equal(string_agg(undo, ''), 'DROP TRIGGER by_hand ON public.sites') FROM community_core.attachments() WHERE problem ~ 'invalid arguments';
