-- Rollups of each kind: sums, extremes, a polymorphic key, a copy, and one that waits for the commit.
SET community_core.side_schema = 'side';
CREATE TABLE posts (id int PRIMARY KEY, title text, votes int DEFAULT 0, best int, voters int DEFAULT 0,
                    likes int DEFAULT 0, stars int DEFAULT 0, spare int DEFAULT 0);
CREATE TABLE votes (id serial PRIMARY KEY, post_id int REFERENCES posts ON DELETE CASCADE, voter int, score int, title text);
CREATE INDEX ON votes (post_id, score);
CREATE TABLE likes (target_type text, target_id int);
CREATE INDEX ON likes (target_id);
CREATE TABLE stars (target_type text, target_id int);
CREATE INDEX ON stars (target_type, target_id);
SELECT community_core.create_rollup('posts', 'votes', 'count(*)', 'votes');
SELECT community_core.create_rollup('posts', 'best', 'max(score)', 'votes');
SELECT community_core.create_rollup('posts', 'voters', 'count(DISTINCT voter)', 'votes');
SELECT community_core.create_rollup('votes', 'title', 'max(title)', 'posts', '{id}', '{post_id}');
SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes', '{target_id}', filter => $$target_type = 'Article'$$, at_commit => true);
SELECT community_core.create_rollup('posts', 'stars', 'count(*)', 'stars', '{target_id}', filter => $$target_type = 'Article'$$);
-- data
INSERT INTO posts (id, title) SELECT n, 'Post ' || n FROM generate_series(1, <n>) n;
INSERT INTO votes (post_id, voter, score) SELECT id, n, n FROM posts, generate_series(1, 3) n;
INSERT INTO likes SELECT 'Post', id FROM posts;
INSERT INTO stars SELECT 'Post', id FROM posts;
-- operations
-- The statistics do not know the new type, so the planner expects one row to pass the filter.
all: UPDATE likes SET target_type = 'Article'; SELECT community_core.create_rollup('posts', 'spare', 'count(*)', 'likes', '{target_id}', filter => $$target_type = 'Article'$$)
all: UPDATE stars SET target_type = 'Article'; SELECT community_core.create_rollup('posts', 'spare', 'count(*)', 'stars', '{target_id}', filter => $$target_type = 'Article'$$)
all: UPDATE likes SET target_type = 'Article'; SELECT community_core.recount_counters('posts')
all: UPDATE likes SET target_type = 'Article'; SELECT community_core.verify_counters('posts')
all: UPDATE likes SET target_type = 'Article'; SELECT community_core.counter_drift()
all: UPDATE likes SET target_type = 'Article'; INSERT INTO posts (id) SELECT <i> * <n> + n FROM generate_series(1, <n>) n
all: UPDATE stars SET target_type = 'Article'; INSERT INTO posts (id) SELECT <i> * <n> + n FROM generate_series(1, <n>) n
one: INSERT INTO votes (post_id, voter, score) VALUES (<i>, 9, 9)
one: UPDATE votes SET post_id = 50 WHERE id = <i>
one: DELETE FROM votes WHERE post_id = <i> AND score = 3
one: INSERT INTO likes VALUES ('Article', <i>)
one: INSERT INTO stars VALUES ('Article', <i>)
one: INSERT INTO posts (id) VALUES (-<i>)
one: UPDATE posts SET title = 'New' WHERE id = <i>
one: DELETE FROM posts WHERE id = <i>
all: INSERT INTO votes (post_id, voter, score) SELECT id, <i>, <i> FROM posts WHERE id % 2 = 0
all: UPDATE votes SET score = score - 1 WHERE id % 5 = 0
all: UPDATE posts SET title = 'Title <i>' WHERE id % 2 = 0
all: DELETE FROM posts WHERE id % 10 = <i>
all: TRUNCATE likes; INSERT INTO likes SELECT 'Article', id FROM posts
all: SELECT community_core.compare_rollup('posts', 'spare', 'last(score ORDER BY id)', 'votes')
all: CALL community_core.maintain()
all: SELECT community_core.status()
