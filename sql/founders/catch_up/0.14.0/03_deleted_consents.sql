-- Records the consents that members have deleted, which count as a no.
-- Table: consent_audit_log
WITH batch AS (
    SELECT u.id FROM auth.users u
    WHERE u.id >= coalesce($1::uuid, '00000000-0000-0000-0000-000000000000')
    ORDER BY u.id LIMIT 1001
), recorded AS (
    INSERT INTO @private@.deleted_consents (user_id, category)
    SELECT DISTINCT l.user_id, l.category FROM batch b JOIN @schema@.consent_audit_log l ON l.user_id = b.id
    WHERE NOT EXISTS (SELECT FROM @schema@.consent_preferences c WHERE c.user_id = l.user_id AND c.category = l.category)
    ON CONFLICT DO NOTHING
)
SELECT b.id::text FROM batch b ORDER BY b.id OFFSET 1000
