-- Hides the sign-up names of the people who have deleted their profile.
-- Table: community_profiles
WITH batch AS (
    SELECT u.id FROM auth.users u
    WHERE u.id >= coalesce($1::uuid, '00000000-0000-0000-0000-000000000000')
    ORDER BY u.id LIMIT 1001
), recorded AS (
    -- Each of these rows created a profile, unless it is older than the module and was adopted.
    INSERT INTO @private@.deleted_profiles (user_id)
    SELECT b.id FROM batch b, community_state.module m
    WHERE m.schema = (parse_ident($name$@schema@$name$))[1]
      AND NOT EXISTS (SELECT FROM @schema@.community_profiles p WHERE p.user_id = b.id)
      AND m.installed_at <= ANY (
          SELECT r.created_at FROM @schema@.social_feed_posts r WHERE r.author_id = b.id
          UNION ALL
          SELECT r.created_at FROM @schema@.social_feed_comments r WHERE r.author_id = b.id
          UNION ALL
          SELECT r.created_at FROM @schema@.founder_connections r WHERE r.requester_id = b.id
          UNION ALL
          SELECT r.created_at FROM @schema@.founder_messages r WHERE r.sender_id = b.id
          UNION ALL
          SELECT r.created_at FROM @schema@.expert_listings r WHERE r.user_id = b.id
          UNION ALL
          SELECT r.updated_at FROM @schema@.consent_preferences r
          WHERE r.user_id = b.id AND r.category = 'directory' AND r.enabled
          UNION ALL
          SELECT r.changed_at FROM @schema@.consent_audit_log r
          WHERE r.user_id = b.id AND r.category = 'directory' AND r.new_value)
    ON CONFLICT DO NOTHING
)
SELECT b.id::text FROM batch b ORDER BY b.id OFFSET 1000
