-- Each link copies whether its thread is live, and each tag counts its live links.
-- The variable thread_key has the constraint on taggings.thread_id, and at_commit the rollups' timing.
CREATE TABLE threads (id int PRIMARY KEY, title text, deleted_at timestamptz);
CREATE TABLE tags (id int PRIMARY KEY, used int NOT NULL DEFAULT 0);
CREATE TABLE taggings (thread_id int :thread_key, tag_id int REFERENCES tags, is_live boolean, PRIMARY KEY (thread_id, tag_id));
CREATE INDEX ON taggings (tag_id);
INSERT INTO threads (id) SELECT generate_series(1, 8);
INSERT INTO tags SELECT generate_series(1, 8);
SELECT community_core.create_rollup('taggings', 'is_live', 'max(deleted_at IS NULL)', 'threads', '{id}', '{thread_id}', at_commit => :at_commit);
SELECT community_core.create_rollup('tags', 'used', 'count(*) FILTER (WHERE is_live)', 'taggings', at_commit => :at_commit);
CREATE VIEW wrong_tags AS SELECT * FROM tags
WHERE used <> (SELECT count(*) FROM taggings JOIN threads ON threads.id = thread_id WHERE tag_id = tags.id AND deleted_at IS NULL);
