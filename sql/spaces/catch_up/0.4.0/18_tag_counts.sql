-- Takes hidden posts out of the counts of their tags.
-- Table: post_tags
WITH batch AS (
    SELECT DISTINCT l.post_id FROM @schema@.post_tags l
    WHERE l.post_id >= coalesce($1::uuid, '00000000-0000-0000-0000-000000000000') ORDER BY l.post_id LIMIT 1001
)
SELECT (SELECT b.post_id::text FROM batch b ORDER BY b.post_id OFFSET 1000)
FROM @private@.copy_post_state(ARRAY(
    SELECT p.id FROM @schema@.posts p WHERE p.id = ANY (ARRAY(TABLE batch)) AND p.state <> 'published' ORDER BY p.id FOR NO KEY UPDATE))
