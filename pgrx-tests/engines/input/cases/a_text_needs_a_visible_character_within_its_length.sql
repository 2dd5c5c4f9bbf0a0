-- modules: forum
-- is_visible_text checks 600 random texts of visible and invisible characters, and is compared with
-- a plain count. Then a role of the application writes forum posts.
SELECT setseed(0.6);
CREATE TABLE letters AS
SELECT * FROM unnest(ARRAY['a', '~', 'é', '字', ' ', E'\n', U&'\200B', U&'\00A0', U&'\007F']) WITH ORDINALITY AS l (letter, number);
CREATE TABLE drawn AS
SELECT sample, CASE WHEN random() < 0.15 THEN 1 + floor(random() * 4) ELSE 5 + floor(random() * 5) END AS number
FROM generate_series(1, 600) AS sample, generate_series(0, sample % 15);
SELECT test.equal(forum_private.is_visible_text(string_agg(letter, '' ORDER BY random()), 12), bool_or(number <= 4) AND count(*) <= 12)
FROM drawn JOIN letters USING (number) GROUP BY sample;

-- A role of the application needs no right for it, and gets the constraint's sentence.
INSERT INTO auth.users (id) VALUES (test.id(1));
GRANT USAGE ON SCHEMA forum TO pg_monitor;
GRANT INSERT ON forum.community_posts TO pg_monitor;
CREATE POLICY own ON forum.community_posts TO pg_monitor USING (true);
SET ROLE pg_monitor;
INSERT INTO forum.community_posts (author_id, content) VALUES (test.id(1), '字');
SELECT test.fails($$INSERT INTO forum.community_posts (author_id, content) VALUES (test.id(1), '')$$, '23514',
                  'must have a visible character and have at most 100000 characters');
