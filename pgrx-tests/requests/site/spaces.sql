SET search_path = spaces;
INSERT INTO profiles (id, display_name) SELECT id, 'Person ' || n FROM added;
INSERT INTO spaces (id, slug, name) SELECT id, 'club-' || n, 'Club ' || n FROM added;
INSERT INTO space_members (space_id, profile_id, role) SELECT id, id, 'owner' FROM added;
INSERT INTO space_members (space_id, profile_id) SELECT test.id(1), id FROM added WHERE n > 1;
INSERT INTO privilege_thresholds (space_id, action, required_points) SELECT id, 'vote_down', 0 FROM added;
INSERT INTO space_rules (space_id, type, value, position) SELECT id, 'rule', '"Be kind"', 1 FROM added;
INSERT INTO posts (id, space_id, author_id, post_type, title, body, created_at)
SELECT id, parent, person, 'question', 'When to prune?', 'The trees are old.', at FROM children;
INSERT INTO questions (post_id, space_id) SELECT id, parent FROM children;
INSERT INTO answers (id, question_id, space_id, author_id, body, created_at) SELECT id, id, parent, person, 'In winter.', at FROM children;
INSERT INTO comments (id, space_id, post_id, thread_root_id, path, author_id, body, created_at)
SELECT id, parent, parent, id, replace(id::text, '-', ''), person, 'Thank you.', at FROM children;
INSERT INTO votes (space_id, post_id, profile_id, value, points) SELECT parent, parent, person, 1, 0 FROM children WHERE n > 20;
INSERT INTO reputation_aggregates (profile_id, space_id) SELECT person, parent FROM children;
INSERT INTO reputation_events (profile_id, space_id, event_type, points, created_at) SELECT parent, parent, 'badge', 0, at FROM children;
INSERT INTO tags (id, space_id, name) SELECT id, id, 'trees' FROM added;
INSERT INTO post_tags (post_id, tag_id, space_id) SELECT id, parent, parent FROM children;
INSERT INTO follows (profile_id, space_id, created_at) SELECT person, parent, at FROM children;
INSERT INTO blocks (blocker_id, blocked_id) SELECT id, test.id(20) FROM added WHERE n > 20;
INSERT INTO notifications (id, profile_id, space_id, type, delivery_status, created_at, read_at)
SELECT id, parent, parent, 'post.comment', 'delivered', at, at FROM children;
INSERT INTO direct_messages (id, initiator_id, recipient_id, last_message_at) SELECT id, id, test.id(1), at FROM added WHERE n > 1;
INSERT INTO direct_messages (initiator_id, recipient_id, last_message_at) SELECT id, test.id(n - 1), at FROM added WHERE n > 20;
INSERT INTO direct_message_messages (thread_id, sender_id, body, created_at, read_at)
SELECT unnest(ARRAY[id, test.id(2)]), test.id(1), 'Hello', at, at FROM added WHERE n > 1;
INSERT INTO reports (space_id, target_type, target_id, reporter_id, reason, status, handled_at)
SELECT parent, 'post', id, person, 'Spam', 'dismissed', at FROM children;
INSERT INTO sanctions (space_id, profile_id, type, reason, status, ended_at) SELECT id, id, 'space_ban', 'Spam', 'expired', at FROM added;
INSERT INTO webhooks (space_id, target_url, event_types) SELECT id, 'https://hooks.example.org/', '{post.created}' FROM added WHERE n > 20;
INSERT INTO events (id, space_id, title, status, start_at, end_at)
SELECT id, id, 'Pruning', 'published', now() + n * interval '2 days', now() + n * interval '2 days' + interval '1 hour' FROM added;
INSERT INTO event_tickets (event_id, profile_id, price, event_end_at) SELECT parent, person, 0, now() + interval '2 days' FROM children WHERE n > 20;
INSERT INTO workshops (id, space_id, title, status) SELECT id, id, 'Grafting', 'published' FROM added;
INSERT INTO workshop_sessions (workshop_id, session_number, start_at, end_at) SELECT id, 1, now() + interval '1 day', now() + interval '2 days' FROM added;
INSERT INTO workshop_enrollments (workshop_id, profile_id) SELECT parent, person FROM children WHERE n > 20;
INSERT INTO assignments (id, workshop_id, title) SELECT id, id, 'Graft a branch' FROM added;
INSERT INTO materials (owner_type, owner_id, space_id, title, storage_path, visibility) SELECT 'event', id, id, 'Slides', id, 'public' FROM added;
INSERT INTO bounties (space_id, sponsor_id, target_type, target_id, amount, currency, expires_at)
SELECT id, id, 'question', id, 5, 'EUR', now() + interval '7 days' FROM added WHERE n > 20;
