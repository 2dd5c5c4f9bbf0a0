-- Fills an application's tables with :rows rows each: a counter's parent and child, a log, and a table under retention.
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
CREATE TABLE posts (id bigint PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (id bigint PRIMARY KEY, post_id bigint NOT NULL, liked_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE journal (id bigint PRIMARY KEY, note text);
INSERT INTO posts SELECT n, 1 FROM generate_series(1, :rows) n;
INSERT INTO likes SELECT id, id FROM posts ORDER BY md5(id::text);
CREATE INDEX ON likes (post_id);
CREATE INDEX ON likes (liked_at);
SELECT community_core.create_counter('likes', 'post_id', 'posts', 'likes');
SELECT community_core.create_retention_policy('likes', 'liked_at', '1 year', 'delete');
SELECT community_core.create_audit_log('journal');
INSERT INTO journal SELECT id, md5(id::text) FROM posts;
VACUUM ANALYZE;
-- The first run verifies everything.
CALL community_core.maintain(NULL);
