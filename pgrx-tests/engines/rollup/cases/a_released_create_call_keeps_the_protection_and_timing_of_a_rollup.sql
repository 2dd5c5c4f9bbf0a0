-- modules: none
-- Three rollups have different protect, at_commit and validate arguments. They are created again
-- with create_counter, create_sum and create_average, which lack these arguments.
SET search_path = public, community_core;
CREATE TABLE post (id int PRIMARY KEY, votes int NOT NULL DEFAULT 0, total int NOT NULL DEFAULT 0, mean numeric, plain int NOT NULL DEFAULT 0);
CREATE TABLE vote (post_id int REFERENCES post, stars int);
SELECT create_rollup('post', 'votes', 'count(*)', 'vote', at_commit => true);
SELECT create_rollup('post', 'total', 'sum(stars)', 'vote', validate => false);
SELECT create_rollup('post', 'mean', 'avg(stars)', 'vote', protect => false, at_commit => true);
CREATE VIEW choices AS
SELECT string_agg(concat_ws(' ', column_name, protect, at_commit, validated, problem), ', ' ORDER BY column_name) FROM rollups();

DROP TRIGGER zz_protect_rollups ON post;
SELECT create_counter('vote', 'post_id', 'post', 'votes');
SELECT create_sum('vote', 'post_id', 'stars', 'post', 'total');
SELECT create_average('vote', 'post_id', 'stars', 'post', 'mean', count => 'plain');
SELECT test.equal((TABLE choices), 'mean f t t, plain f f t, total t f t, votes t t t');
INSERT INTO post VALUES (1);
INSERT INTO vote VALUES (1, 4);
UPDATE post SET votes = 9, total = 9;
SELECT test.equal(concat_ws(' ', votes, total, round(mean), plain), '1 4 4 1', 'votes, total, mean and plain') FROM post;

SELECT create_rollup('post', 'votes', 'count(*)', 'vote', protect => false);
SELECT test.equal((TABLE choices), 'mean f t t, plain f f t, total t f t, votes f f t');
