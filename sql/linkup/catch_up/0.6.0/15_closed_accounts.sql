-- Sets deleted_at of the users whose account is soft-deleted.
-- Table: auth_user_map
WITH batch AS (
    SELECT m.auth_user_id, m.user_id, (to_jsonb(a.*) ->> 'deleted_at')::timestamptz AS deleted_at
    FROM @schema@.auth_user_map m JOIN auth.users a ON a.id = m.auth_user_id
    WHERE m.auth_user_id >= coalesce($1::uuid, '00000000-0000-0000-0000-000000000000') ORDER BY m.auth_user_id LIMIT 1001
), closed AS (
    UPDATE @schema@.users u SET deleted_at = b.deleted_at FROM batch b
    WHERE u.id = b.user_id AND u.deleted_at IS NULL AND b.deleted_at IS NOT NULL
)
SELECT b.auth_user_id::text FROM batch b ORDER BY b.auth_user_id OFFSET 1000
