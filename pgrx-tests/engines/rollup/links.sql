-- Each link copies whether its thread is live, and each tag counts its live links.
-- The variable id_type has the type of threads.id, and thread_key the type and constraint of taggings.thread_id.
-- id_collation has the COLLATE clause of threads.id, if any, and at_commit the rollups' timing.
CREATE TABLE threads (id :id_type :id_collation PRIMARY KEY, title text, deleted_at timestamptz);
CREATE TABLE tags (id int PRIMARY KEY, used int NOT NULL DEFAULT 0);
CREATE TABLE taggings (thread_id :thread_key, tag_id int REFERENCES tags, is_live boolean, PRIMARY KEY (thread_id, tag_id));
CREATE INDEX ON taggings (tag_id);
INSERT INTO threads (id) SELECT generate_series(1, 8);
INSERT INTO tags SELECT generate_series(1, 8);
SELECT community_core.create_rollup('taggings', 'is_live', 'max(deleted_at IS NULL)', 'threads', '{id}', '{thread_id}', at_commit => :at_commit);
SELECT community_core.create_rollup('tags', 'used', 'count(*) FILTER (WHERE is_live)', 'taggings', at_commit => :at_commit);
CREATE VIEW wrong_tags AS SELECT tags.* FROM tags LEFT JOIN (
    SELECT tag_id, count(*) FROM taggings JOIN threads ON threads.id = thread_id :id_collation WHERE deleted_at IS NULL GROUP BY tag_id
) AS live ON tag_id = tags.id
WHERE used <> coalesce(live.count, 0);
