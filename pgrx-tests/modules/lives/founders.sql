-- Founders consent, post, connect and join cohorts.
-- scenario.py describes the format.

-- Setup
INSERT INTO cohorts (name, max_members) VALUES ('A', 3), ('B', 2);

-- Each round
WITH new AS (INSERT INTO profiles SELECT me, 'seed', 'health' FROM people ON CONFLICT DO NOTHING RETURNING id),
yes AS (INSERT INTO consent_preferences (user_id, category, enabled) SELECT id, 'benchmarks', true FROM new)
INSERT INTO investor_readiness_scores (user_id, overall_score)
SELECT id, 50 FROM new;

-- Action 8: consent
TABLE people;
INSERT INTO consent_preferences (category, enabled)
VALUES ('{benchmarks,directory,messaging}', {true,true,true,false})
ON CONFLICT (user_id, category) DO UPDATE SET enabled = excluded.enabled;

-- Action 1: delete consent
TABLE people;
DELETE FROM consent_preferences WHERE category = '{benchmarks,directory}';

-- Action 5: profile
TABLE people;
INSERT INTO community_profiles (display_name, visibility_settings)
VALUES (:key, jsonb_build_object('show_name', {true,false}))
ON CONFLICT (user_id)
DO UPDATE SET display_name = excluded.display_name, visibility_settings = excluded.visibility_settings;

-- Action 1: delete profile
TABLE people;
DELETE FROM community_profiles WHERE user_id = :me;

-- Action 4: score
SELECT 1;
INSERT INTO investor_readiness_scores (user_id, overall_score) VALUES (:other, :n);

-- Action 1: refresh
SELECT 1;
SELECT refresh_benchmark_aggregates();

-- Action 2: post
TABLE people;
INSERT INTO social_feed_posts (content) VALUES (:key);

-- Action 1: hide post
SELECT author_id AS me, id FROM social_feed_posts;
UPDATE social_feed_posts SET is_public = NOT is_public WHERE id = :id;

-- Action 1: delete post
SELECT author_id AS me, id FROM social_feed_posts;
DELETE FROM social_feed_posts WHERE id = :id;

-- Action 8: react
SELECT me, id FROM people, social_feed_posts;
INSERT INTO social_feed_reactions (post_id) VALUES (:id);

-- Action 3: unreact
SELECT user_id AS me, id FROM social_feed_reactions;
DELETE FROM social_feed_reactions WHERE id = :id;

-- Action 6: comment
SELECT me, p.id, c.id AS c FROM people, social_feed_posts p LEFT JOIN social_feed_comments c ON post_id = p.id;
INSERT INTO social_feed_comments (post_id, parent_comment_id, content) VALUES (:id, {:c,NULL}, :key);

-- Action 2: delete comment
SELECT author_id AS me, id FROM social_feed_comments;
DELETE FROM social_feed_comments WHERE id = :id;

-- Action 5: connect
TABLE people;
SELECT request_connection(:other);

-- Action 3: answer
SELECT recipient_id AS me, id FROM founder_connections WHERE status = 'pending';
UPDATE founder_connections SET status = '{accepted,declined}' WHERE id = :id;

-- Action 2: disconnect
SELECT {requester_id,recipient_id} AS me, id FROM founder_connections;
DELETE FROM founder_connections WHERE id = :id;

-- Action 2: block
TABLE people;
SELECT block_member(:other);

-- Action 2: unblock
SELECT requester_id AS me, recipient_id AS id FROM founder_connections WHERE status = 'blocked';
SELECT unblock_member(:id);

-- Action 5: message
TABLE people;
INSERT INTO founder_messages (recipient_id, content) VALUES (:other, :key);

-- Action 2: read
TABLE people;
SELECT mark_messages_read(:other), record_checkin();

-- Action 4: join cohort
SELECT id FROM cohorts;
INSERT INTO cohort_members (cohort_id, user_id) VALUES (:id, :other);

-- Action 2: leave cohort
SELECT user_id AS me FROM cohort_members;
DELETE FROM cohort_members WHERE user_id = :me;

-- Never: A stored count differs from a recount.
SELECT id FROM social_feed_posts p
WHERE reaction_count <> (SELECT count(*) FROM social_feed_reactions WHERE post_id = p.id)
  OR comment_count <> (SELECT count(*) FROM social_feed_comments WHERE post_id = p.id);

-- Never: A cohort exceeds max_members.
SELECT id FROM cohorts c
WHERE max_members < (SELECT count(*) FROM cohort_members WHERE cohort_id = c.id AND is_active);

-- Never: Two people have two connections.
SELECT a.id FROM founder_connections a
JOIN founder_connections b ON (a.requester_id, a.recipient_id) = (b.recipient_id, b.requester_id);

-- Never: A soft-deleted account has an enabled consent.
SELECT u.id FROM consent_preferences JOIN auth.users u ON u.id = user_id WHERE enabled AND deleted_at IS NOT NULL;

-- Never: A consent differs from its log.
SELECT id FROM consent_preferences c
WHERE enabled::int <>
    (SELECT coalesce(sum(new_value::int - previous_value::int), 0) FROM consent_audit_log
        WHERE (user_id, category) = (c.user_id, c.category));

-- Never: A benchmark counts fewer than five people, or more than have consented.
SELECT * FROM benchmark_stage_aggregates
WHERE founder_count NOT BETWEEN 5
  AND (SELECT count(*) FROM consent_preferences
      WHERE category = 'benchmarks' AND enabled AND user_id IN (SELECT user_id FROM investor_readiness_scores));

-- Never: The audit log fails verification.
SELECT * FROM community_core.verify_audit('consent_audit_log');

-- Hidden: A member who has not consented to the directory.
SELECT user_id FROM community_directory UNION SELECT user_id FROM community_profiles;
SELECT id FROM auth.users WHERE id <> :me
EXCEPT SELECT user_id FROM consent_preferences WHERE category = 'directory' AND enabled;

-- Hidden: A name that its owner hides.
SELECT display_name FROM community_directory UNION SELECT a.display_name FROM social_feed_posts p, author(p) a;
SELECT display_name FROM community_profiles WHERE user_id <> :me AND visibility_settings ->> 'show_name' = 'false';

-- Hidden: A private post, or one by a blocked author.
SELECT id FROM social_feed_posts;
SELECT id FROM social_feed_posts
WHERE author_id <> :me
  AND (NOT is_public
      OR EXISTS (SELECT FROM founder_connections
          WHERE strpos(blocked_by::text, :me) > 0 AND author_id IN (requester_id, recipient_id)));

-- Hidden: A message between other people.
SELECT id FROM founder_messages;
SELECT id FROM founder_messages WHERE :me NOT IN (sender_id, recipient_id);
