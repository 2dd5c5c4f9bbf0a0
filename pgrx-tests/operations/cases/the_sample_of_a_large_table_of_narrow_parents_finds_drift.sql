-- modules: none
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (post_id int PRIMARY KEY);
SELECT community_core.create_counter('likes', 'post_id', 'posts', 'likes');
SET session_replication_role = replica;
INSERT INTO posts SELECT generate_series(1, 12000), 7;
RESET session_replication_role;
ANALYZE posts, likes;

-- One try finds no page in two of three calls. All tries of a call fail once in thousands.
SELECT test.holds(count(*) FILTER (WHERE wrong > 0 AND looked_at < 12000) >= 27, count(*) FILTER (WHERE wrong > 0) || ' of 30 calls')
FROM generate_series(1, 30) AS call, community_core.counter_drift(100 + 0 * call);
