-- modules: none
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (id int PRIMARY KEY, post_id int, at timestamptz);
SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes', '{post_id}'), community_core.audit_changes('likes'),
       community_core.create_retention_policy('likes', 'at', '1 year', 'delete');
BEGIN;
SELECT test.equal(count(*), 3) FROM community_core.status() WHERE check_name IN ('counter_drift', 'audit_protection', 'retention_due') AND object <> 'public.retention_log';
SELECT test.equal(string_agg(relname, ', '), NULL) FROM pg_locks JOIN pg_class c ON c.oid = relation
WHERE pid = pg_backend_pid() AND relnamespace = 'public'::regnamespace;
COMMIT;
