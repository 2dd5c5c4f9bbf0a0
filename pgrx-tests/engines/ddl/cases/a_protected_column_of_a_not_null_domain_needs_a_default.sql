-- modules: none
-- Both protected columns get NOT NULL from a domain, but only the domain of "shares" has a default.
CREATE DOMAIN amount AS int NOT NULL;
CREATE DOMAIN tally AS amount DEFAULT 0;
CREATE TABLE posts (id int PRIMARY KEY, likes amount, shares tally);
GRANT INSERT ON posts TO authenticated;
SELECT community_core.protect_columns('posts', maintained => '{likes, shares}');

SET ROLE authenticated;
SELECT test.fails('INSERT INTO posts (id) VALUES (1)', '23502');
RESET ROLE;
SELECT test.equal(string_agg(name[1], ' '), 'likes')
FROM community_core.status(), regexp_matches(detail, '"(\w+)" of public.posts is NOT NULL and has no default', 'g') AS name;
