-- modules: none
-- slow
-- A rollup over 30,000 posts is created without validation. The table statistics show how many
-- posts the second validation batch reads.
CREATE TABLE posts WITH (autovacuum_enabled = off) AS SELECT id, 0 AS likes FROM generate_series(1, 30000) id;
CREATE TABLE likes AS SELECT 1 + n % 30000 AS post_id FROM generate_series(1, 150000) n;
ALTER TABLE posts ADD PRIMARY KEY (id), ALTER likes SET DEFAULT 0;
CREATE INDEX ON likes (post_id);
VACUUM ANALYZE posts, likes;
SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes', '{post_id}', '{id}', validate => false);
SELECT next AS place FROM community_core.validate_rollups_step('posts', NULL) \gset

BEGIN;
CREATE VIEW rows_read AS SELECT seq_tup_read + idx_tup_fetch AS rows FROM pg_stat_xact_user_tables WHERE relname = 'posts';
SELECT rows AS before FROM rows_read \gset
SELECT test.equal(corrected, 1000::bigint, 'the batch corrects its parents') FROM community_core.validate_rollups_step('posts', :'place');
SELECT test.holds(rows - :before < 10000, format('the batch reads few of 30,000 parents, not %s', rows - :before)) FROM rows_read;
COMMIT;
