-- Withdraws the consents of soft-deleted accounts.
-- Table: consent_preferences
WITH batch AS (
    SELECT DISTINCT c.user_id FROM @schema@.consent_preferences c
    WHERE c.user_id >= coalesce($1::uuid, '00000000-0000-0000-0000-000000000000') ORDER BY c.user_id LIMIT 1001
), withdrawn AS (
    UPDATE @schema@.consent_preferences c SET enabled = false
    WHERE c.enabled AND c.user_id = ANY (ARRAY(SELECT b.user_id FROM batch b WHERE @private@.is_closed(b.user_id)))
)
SELECT b.user_id::text FROM batch b ORDER BY b.user_id OFFSET 1000
