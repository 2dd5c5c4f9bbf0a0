-- Writes the directory entries of adopted profiles.
-- Table: community_profiles
WITH batch AS (
    SELECT p.user_id FROM @schema@.community_profiles p
    WHERE p.user_id >= coalesce($1::uuid, '00000000-0000-0000-0000-000000000000') ORDER BY p.user_id LIMIT 1001
)
SELECT (SELECT b.user_id::text FROM batch b ORDER BY b.user_id OFFSET 1000) FROM @private@.derive_directory(ARRAY(TABLE batch))
