SET search_path = founders;
INSERT INTO community_profiles (user_id, display_name, stage, industry) SELECT id, 'Person ' || n, 'seed', 'health' FROM added;
INSERT INTO directory_entries (user_id, display_name, stage, industry, is_listed, hides_nothing)
SELECT id, 'Person ' || n, 'seed', 'health', true, true FROM added;
INSERT INTO consent_preferences (user_id, category, enabled) SELECT id, unnest('{directory,messaging}'::text[]), true FROM added;
INSERT INTO social_feed_posts (id, author_id, content, created_at) SELECT id, parent, 'We shipped.', at FROM children;
INSERT INTO social_feed_comments (id, post_id, author_id, content, created_at) SELECT id, parent, person, 'Well done.', at FROM children;
INSERT INTO social_feed_reactions (post_id, user_id) SELECT parent, person FROM children;
INSERT INTO founder_connections (requester_id, recipient_id, status)
SELECT unnest(ARRAY[test.id(1), test.id(n - 1)]), id, 'accepted' FROM added WHERE n > 20;
INSERT INTO founder_messages (sender_id, recipient_id, content, is_read, created_at)
SELECT sender, recipient, 'Hello', true, at
FROM added, LATERAL (VALUES (id, test.id(1)), (test.id(1), id), (test.id(21), test.id(1))) AS pair (sender, recipient) WHERE n > 20;
INSERT INTO reputation_events (user_id, event_type) SELECT id, 'help_given' FROM added;
INSERT INTO engagement_streaks (user_id) SELECT id FROM added;
INSERT INTO cohorts (id, name) SELECT id, 'Cohort' FROM added;
INSERT INTO cohort_members (cohort_id, user_id) SELECT id, id FROM added;
