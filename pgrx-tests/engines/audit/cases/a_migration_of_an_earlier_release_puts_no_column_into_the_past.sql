-- modules: none
-- Columns of the audited table posts are renamed, dropped and added. The log's notes about this are
-- rewritten to what 0.4.0 and 0.3.0 stored, and rows are read as they were before the migration.
SET search_path = public, community_core;
CREATE TABLE posts (id int PRIMARY KEY, txt text, gone text);
SELECT audit_changes('posts');
INSERT INTO posts VALUES (1, 'first', 'g'), (2, 'draft', 'g');
UPDATE posts SET txt = 'first' WHERE id = 2;
SELECT clock_timestamp() AS before \gset
ALTER TABLE posts RENAME txt TO body;
ALTER TABLE posts DROP gone, ADD pinned boolean DEFAULT true;
UPDATE posts SET body = 'second' WHERE id = 1;
CREATE VIEW past AS SELECT audit_row_at('posts', id::text, :'before') - 'id' AS image FROM posts;

-- The notes as release 0.4.0 wrote them.
SET session_replication_role = replica;
ALTER TABLE audit_log_seal DISABLE TRIGGER USER;
UPDATE audit_log_seal SET erasure = erasure::jsonb - 'columns' WHERE erasure ->> 'note' = 'gap';
\connect
SET search_path = public, community_core;
SELECT test.equal(image, '{"txt": "first", "gone": "g"}') FROM past;
SELECT set_option('posts', 'record', 'changes');
UPDATE posts SET body = 'third' WHERE id = 2;
SELECT test.equal(image, '{"txt": "first", "gone": "g"}') FROM past;
SELECT test.equal(audit_row_at('posts', id::text, now()), to_jsonb(posts)) FROM posts;

-- Release 0.3.0 wrote none.
SELECT set_option('posts', 'record', NULL);
DELETE FROM audit_log_seal WHERE chain = '~notes' AND erasure ->> 'note' IN ('gap', 'record_switched');
\connect
SELECT test.equal(image, '{"txt": "first", "gone": "g"}') FROM past;
