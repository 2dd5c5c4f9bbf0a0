-- Of the users who lack a consent: the number of active ones, and the ids of those who are expected
-- at an upcoming LinkUp. The latter are the users whom remove_from_linkups() would take out of it.
SELECT count(*) FILTER (WHERE u.state::text = 'active' AND u.deleted_at IS NULL),
       coalesce(array_agg(u.id::text ORDER BY u.id) FILTER (WHERE expected.id IS NOT NULL), '{}')
FROM @schema@.users u LEFT JOIN (
    SELECT DISTINCT person.id FROM @schema@.linkups l, LATERAL (
        SELECT l.initiator_user_id
        UNION ALL
        SELECT p.user_id FROM @schema@.linkup_participants p WHERE p.linkup_id = l.id AND p.status::text = 'confirmed'
        UNION ALL
        SELECT i.invited_user_id FROM @schema@.linkup_invites i
        WHERE i.linkup_id = l.id AND (i.state::text = 'accepted' AND l.state::text = 'broadcasting'
                                      OR i.state::text = 'pending' AND i.sent_at IS NOT NULL)) AS person (id)
    WHERE l.state::text IN ('broadcasting', 'locked') AND coalesce(l.event_time > now(), true)
) AS expected ON expected.id = u.id
WHERE (u.age_consent AND u.terms_consent AND u.privacy_consent) IS NOT TRUE
