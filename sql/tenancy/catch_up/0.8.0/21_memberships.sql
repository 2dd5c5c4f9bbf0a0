-- Writes the memberships of adopted profiles.
-- Table: profiles
WITH batch AS (
    SELECT p.id FROM @schema@.profiles p
    WHERE p.id >= coalesce($1::uuid, '00000000-0000-0000-0000-000000000000') ORDER BY p.id LIMIT 1001
)
SELECT (SELECT b.id::text FROM batch b ORDER BY b.id OFFSET 1000) FROM @private@.derive_memberships(ARRAY(TABLE batch))
