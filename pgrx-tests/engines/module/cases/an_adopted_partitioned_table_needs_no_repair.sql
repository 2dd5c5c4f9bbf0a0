-- modules: none
-- slow
-- PostgreSQL prints the index of a partitioned table with ON ONLY, unlike that of the module's ordinary table.
CREATE SCHEMA forum;
CREATE TABLE forum.community_posts (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), author_id uuid, content text NOT NULL) PARTITION BY HASH (id);
CREATE TABLE forum.all_posts PARTITION OF forum.community_posts FOR VALUES WITH (MODULUS 1, REMAINDER 0);
CREATE VIEW differences AS SELECT string_agg(kind || ' ' || name, ', ') AS listed FROM community_core.verify_module('forum');
CREATE VIEW indexes AS SELECT array_agg(indexrelid ORDER BY indexrelid) AS ids FROM pg_index WHERE indrelid = 'forum.all_posts'::regclass;

SELECT community_core.install_module('forum');
SELECT test.equal(listed, NULL) FROM differences;

SELECT ids AS first_ids FROM indexes \gset
SELECT community_core.install_module('forum');
SELECT test.equal(ids, :'first_ids'::oid[], 'a second call keeps the indexes') FROM indexes;

-- An index that really covers only the partitioned table is invalid, and is still reported and repaired.
SELECT pg_get_indexdef('forum.idx_community_posts_author'::regclass) AS without_partitions \gset
DROP INDEX forum.idx_community_posts_author;
:without_partitions;
SELECT test.equal(listed, 'index idx_community_posts_author') FROM differences;
SELECT community_core.install_module('forum');
SELECT test.equal(listed, NULL) FROM differences;
SELECT test.equal(cardinality(ids), cardinality(:'first_ids'::oid[]), 'indexes of the partition') FROM indexes;
