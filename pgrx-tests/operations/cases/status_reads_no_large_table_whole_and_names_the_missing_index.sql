-- modules: none
CREATE TABLE "Posts" (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0, stars int NOT NULL DEFAULT 0);
CREATE TABLE likes (id int, "Post" int, liked_at timestamptz, padding char(200) DEFAULT '') PARTITION BY HASH (id);
CREATE TABLE likes_0 PARTITION OF likes FOR VALUES WITH (MODULUS 2, REMAINDER 0) WITH (autovacuum_enabled = off);
CREATE TABLE likes_1 PARTITION OF likes FOR VALUES WITH (MODULUS 2, REMAINDER 1) WITH (autovacuum_enabled = off);
CREATE TABLE stars (kind int, target int, padding char(200) DEFAULT '') WITH (autovacuum_enabled = off);
CREATE INDEX ON stars (kind, target);
INSERT INTO "Posts" SELECT generate_series(1, 20000);
INSERT INTO likes SELECT n, n, now() - interval '2 years' FROM generate_series(1, 30000) n;
INSERT INTO stars SELECT n % 20, n FROM generate_series(1, 30000) n;
SELECT community_core.create_counter('likes', 'Post', '"Posts"', 'likes');
SELECT community_core.create_counter('stars', 'target', '"Posts"', 'stars', filter => 'kind = 1');
SELECT community_core.create_retention_policy('likes', 'liked_at', '1 year', 'delete');
ANALYZE "Posts", likes, stars;
CREATE VIEW checks AS
SELECT string_agg(concat_ws(' ', check_name, object, level), ', ' ORDER BY check_name, object COLLATE "C")
FROM community_core.status() WHERE check_name IN ('counter_drift', 'index', 'retention_due');

SELECT pg_stat_force_next_flush();
BEGIN;
SELECT test.equal((TABLE checks), 'counter_drift public."Posts".stars ok, index public."Posts".likes warn, '
    'index public.likes delete_liked_at warn, retention_due public.likes delete_liked_at error');
SELECT test.holds(sum(seq_tup_read + coalesce(idx_tup_fetch, 0)) < 10000, 'rows read of ' || left(relname, 5))
FROM pg_stat_xact_user_tables WHERE relname IN ('likes_0', 'likes_1', 'stars') GROUP BY left(relname, 5);
COMMIT;

SELECT hint FROM community_core.status() WHERE check_name = 'index' \gexec
SELECT test.equal((TABLE checks),
    'counter_drift public."Posts".likes ok, counter_drift public."Posts".stars ok, retention_due public.likes delete_liked_at error');
