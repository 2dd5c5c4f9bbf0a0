-- modules: spaces
-- slow
-- The catalog is searched for the policies and functions by which a signed-in person writes. Each
-- must be listed: as one that gives staff no more than a member, or with a statement of the space's
-- owner, which must leave an entry in the log of the space.
\ir ../staff_site.sql
CREATE TABLE test.not_for_staff AS SELECT unnest('{
    answers_insert_own, assignment_submissions_insert_own, assignment_submissions_update_own, blocks_delete_own, blocks_insert_own,
    blocks_update_own, bounties_insert_own, bounties_update_own, comments_insert_own, comments_update_own,
    direct_message_messages_insert_party, donations_insert_own, follows_delete_own, follows_insert_own, follows_update_own,
    notification_preferences_delete_own, notification_preferences_insert_own, notification_preferences_update_own,
    notifications_delete_own, notifications_update_own, payment_methods_delete_own, pledges_insert_own, pledges_update_own,
    posts_insert_own, profiles_insert_own, profiles_update_own, reports_insert_own, spaces_insert_founder, votes_delete_own,
    votes_insert_own, votes_update_own, workshop_enrollments_insert_own,
    appeal_sanction, book_ticket, create_space, delete_answer, delete_comment, delete_message, delete_post, join_space, join_waitlist,
    leave_space, leave_waitlist, mark_all_read, mark_read, mark_seen, mark_thread_read, restore_content, send_message,
    refuse_banned, refuse_outsider, uuid_v7}'::text[]) AS name
-- No column of post_tags can be changed.
UNION ALL SELECT 'post_tags_update_editor';

CREATE TABLE test.covered (name text);
-- Runs a statement as the space's owner, or as a member of the site's staff.
CREATE FUNCTION test.logs(name text, kind text, statement text, role text DEFAULT 'owner') RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    earlier CONSTANT uuid[] := ARRAY(SELECT id FROM audit_logs);
BEGIN
    PERFORM test.be(1);
    PERFORM set_config('request.jwt.claims', (auth.jwt() || '{"app_metadata": {"staff": ["spaces"]}}')::text, false) WHERE role = 'staff';
    EXECUTE statement;
    PERFORM test.be('none');
    PERFORM test.holds(count(*) > 0, name || ' leaves an entry') FROM audit_logs l
    WHERE l.id <> ALL (earlier) AND (l.space_id, l.actor_id, l.actor_role, l.entity_type) = (test.id(10), test.id(1), role, kind)
      AND l.entity_id IS NOT NULL;
    INSERT INTO test.covered VALUES (name);
END $$;
-- Inserts, updates and deletes a row, under the three policies of its table.
CREATE FUNCTION test.logs_all(relation text, suffix text, kind text, insertion text, change text, condition text DEFAULT 'true')
RETURNS void LANGUAGE sql AS $$
    SELECT test.logs(relation || '_insert_' || suffix, kind, format('INSERT INTO %I %s', relation, insertion));
    SELECT test.logs(relation || '_update_' || suffix, kind, format('UPDATE %I SET %s WHERE %s', relation, change, condition));
    SELECT test.logs(relation || '_delete_' || suffix, kind, format('DELETE FROM %I WHERE %s', relation, condition));
$$;

-- What members do to their own rows leaves no entry, and neither do its consequences.
INSERT INTO tags (id, space_id, name) SELECT test.id(n), test.id(10), 'tag ' || n FROM generate_series(24, 27) n;
INSERT INTO assignments (id, workshop_id, title) VALUES (test.id(41), test.id(40), 'A loaf');
INSERT INTO webhooks (id, space_id, target_url, secret) VALUES (test.id(50), test.id(10), 'https://hooks.example.org/', repeat('s', 32));
SELECT test.be(3), book_ticket(test.id(30)), test.be('none');
UPDATE event_tickets SET reserved_until = now() - interval '1 minute';
SELECT count(*) AS entries FROM audit_logs \gset
SELECT test.be(2);
UPDATE posts SET title = 'Which grain?';
UPDATE answers SET body = 'Take rye';
INSERT INTO post_tags (post_id, tag_id) VALUES (test.id(20), test.id(24));
DELETE FROM post_tags;
SELECT accept_answer(test.id(21)), unaccept_answer(test.id(20)), cancel_ticket(id) FROM book_ticket(test.id(30));
SELECT id AS ticket, qr_code FROM book_ticket(test.id(30)) \gset
INSERT INTO workshop_enrollments (workshop_id) VALUES (test.id(40));
UPDATE workshop_enrollments SET progress = 10;
INSERT INTO assignment_submissions (id, assignment_id, submission_url) VALUES (test.id(42), test.id(41), 'https://secret.example/loaf');
INSERT INTO bounties (id, target_type, target_id, amount, currency, expires_at)
VALUES (test.id(60), 'event', test.id(30), 5, 'EUR', now() + '1 week'), (test.id(61), 'workshop', test.id(40), 5, 'EUR', now() + '1 week');
SELECT test.be(3);
SELECT id AS paid FROM book_ticket(test.id(30)) \gset
INSERT INTO reports (id, target_type, target_id, reason) VALUES (test.id(62), 'post', test.id(20), 'Rude');
SELECT test.be('service_role');
SELECT pay_ticket(:'ticket', 'secret_1'), pay_ticket(:'paid', 'secret_2'), fund_bounty(test.id(60), 'a'), fund_bounty(test.id(61), 'b');
-- Nor does saving another person's row unchanged.
SELECT test.be(1);
UPDATE answers SET body = body;
UPDATE event_tickets SET ticket_type = ticket_type;
SELECT test.be('none');
SELECT test.equal(count(*), :entries, 'entries') FROM audit_logs;

-- Content
SELECT test.logs('posts_update_author_or_editor', 'post', $$UPDATE posts SET body = 'Edited'$$);
SELECT test.logs('answers_update_author_or_editor', 'answer', $$UPDATE answers SET body = 'Edited'$$);
SELECT test.logs('move_comment', 'comment', 'SELECT move_comment(test.id(23), test.id(22))');
SELECT test.logs('accept_answer', 'question', 'SELECT accept_answer(test.id(21))');
SELECT test.logs('unaccept_answer', 'question', 'SELECT unaccept_answer(test.id(20))');
SELECT test.logs('close_question', 'question', $$SELECT close_question(test.id(20), 'Done')$$);
SELECT test.logs('reopen_question', 'question', 'SELECT reopen_question(test.id(20))');
SELECT test.logs(name, 'post', format('SELECT %s(test.id(20))', name)) FROM unnest('{pin_post, lock_thread}'::text[]) AS name;
SELECT test.logs('post_tags_insert_editor', 'post_tag', 'INSERT INTO post_tags (post_id, tag_id) VALUES (test.id(20), test.id(24))');
SELECT test.logs('post_tags_delete_editor', 'post_tag', 'DELETE FROM post_tags');
SELECT test.logs('tags_insert_privileged', 'tag', $$INSERT INTO tags (space_id, name) VALUES (test.id(10), 'new')$$);
SELECT test.logs('tags_update_moderator', 'tag', $$UPDATE tags SET description = 'x' WHERE name = 'new'$$);
SELECT test.logs('tags_delete_moderator', 'tag', $$DELETE FROM tags WHERE name = 'new'$$);
SELECT test.logs('tag_synonyms_insert_privileged', 'tag_synonym', 'INSERT INTO tag_synonyms (tag_id, synonym_tag_id) VALUES (test.id(24), test.id(25))');
SELECT test.logs('tag_synonyms_update_moderator', 'tag_synonym', $$UPDATE tag_synonyms SET status = 'approved'$$);
SELECT test.logs('merge_tags', 'tag_synonym', 'SELECT merge_tags(test.id(26), test.id(27))');
SELECT test.logs_all('topic_pages', 'moderator', 'topic_page', '(tag_id) VALUES (test.id(24))', $$layout = '{"a": 1}'$$);
SELECT test.logs_all('post_templates', 'moderator', 'post_template', $$(space_id, title) VALUES (test.id(10), 'x')$$, $$title = 'y'$$);

-- Workshops
SELECT test.logs_all('workshops', 'moderator', 'workshop', $$(space_id, title) VALUES (test.id(10), 'x')$$, $$title = 'y'$$, $$status = 'draft'$$);
SELECT test.logs_all('workshop_sessions', 'moderator', 'session',
    $$(workshop_id, start_at, end_at) VALUES (test.id(40), now(), now() + '1 hour')$$, $$meeting_link = 'https://secret.example/a'$$);
INSERT INTO workshop_sessions (workshop_id, start_at, end_at, meeting_link) VALUES (test.id(40), now(), now() + '1 hour', 'https://secret.example/b');
SELECT test.logs('workshop_session_links_delete_moderator', 'session_link', 'DELETE FROM workshop_session_links');
SELECT test.logs('grade_submission', 'submission', $$SELECT grade_submission(test.id(42), 80, 'A secret remark')$$);
SELECT test.logs('workshop_enrollments_update_party', 'enrollment', $$UPDATE workshop_enrollments SET status = 'dropped'$$);
SELECT test.logs_all('assignments', 'moderator', 'assignment', $$(workshop_id, title) VALUES (test.id(40), 'x')$$, $$title = title || '!'$$);
SELECT test.logs_all('materials', 'moderator', 'material',
    $$(owner_type, owner_id, title, storage_path) VALUES ('space', test.id(10), 'x', 'files/x')$$, $$title = 'y'$$);

-- Events and bounties
SELECT test.logs_all('events', 'moderator', 'event',
    $$(space_id, title, start_at, end_at) VALUES (test.id(10), 'x', now(), now() + '1 hour')$$, $$title = 'y'$$, $$status = 'draft'$$);
SELECT test.logs_all('event_ticket_types', 'moderator', 'ticket_type', $$(event_id, name) VALUES (test.id(30), 'x')$$, 'price = 3');
SELECT test.logs_all('event_coupons', 'moderator', 'coupon',
    $$(event_id, code, discount_type, discount_value) VALUES (test.id(30), 'FREE', 'percent', 100)$$, 'max_redemptions = 3');
SELECT test.logs('event_access_update_moderator', 'event_access', 'UPDATE event_access SET meeting_link = NULL');
SELECT test.logs('event_tickets_update_moderator', 'ticket', $$UPDATE event_tickets SET ticket_type = 'guest'$$);
SELECT test.logs('check_in', 'ticket', format('SELECT check_in(%L)', :'qr_code'));
SELECT test.logs('cancel_ticket', 'ticket', format('SELECT cancel_ticket(%L)', :'paid'));
SELECT test.logs('release_bounty', 'bounty', 'SELECT release_bounty(test.id(60), test.id(3))', 'staff');
SELECT test.logs('dispute_bounty', 'bounty', $$SELECT dispute_bounty(test.id(61), 'Why')$$, 'staff');
SELECT test.logs('resolve_dispute', 'bounty', 'SELECT resolve_dispute(test.id(61))', 'staff');
INSERT INTO events (id, space_id, title, start_at, end_at) VALUES (test.id(31), test.id(10), 'Past', now() - interval '1 hour', now());
SELECT test.logs(name, 'event', format('SELECT %s(test.id(%s))', name, event))
FROM (VALUES ('publish_event', 31), ('complete_event', 31), ('cancel_event', 30)) AS calls (name, event);
SELECT test.equal(count(*), 0, 'entries with a link, a code, a remark or a participant') FROM audit_logs l
WHERE l::text ~ ('secret[._ ]|' || :'qr_code') OR entity_type IN ('ticket', 'enrollment', 'submission') AND l::text ~ test.id(2)::text;

-- The space and its members
SELECT test.logs('spaces_update_owner', 'space', $$UPDATE spaces SET name = 'Society'$$);
SELECT test.logs_all('space_rules', 'moderator', 'space_rule', $$(space_id, type, value, position) VALUES (test.id(10), 'rule', '1', 1)$$, $$value = '2'$$);
SELECT test.logs_all('automod_rules', 'moderators', 'automod_rule', $$(space_id, rule_type) VALUES (test.id(10), 'first_post')$$, 'enabled = false');
DELETE FROM privilege_thresholds;
SELECT test.logs_all('privilege_thresholds', 'owner', 'privilege_threshold',
    $$(space_id, action, required_points) VALUES (test.id(10), 'edit', 1)$$, 'required_points = 2');
INSERT INTO webhook_deliveries (id, webhook_id, payload, status) VALUES (test.id(51), test.id(50), '{}', 'dead');
SELECT test.logs('replay_webhook_delivery', 'webhook_delivery', 'SELECT replay_webhook_delivery(test.id(51))');
SELECT test.logs_all('webhooks', 'owners', 'webhook',
    $$(space_id, target_url, secret) VALUES (test.id(10), 'https://hooks.example.org/b', repeat('s', 32))$$, $$status = 'paused'$$);
SELECT test.logs('claim_report', 'report', 'SELECT claim_report(test.id(62))');
SELECT test.logs('resolve_report', 'report', $$SELECT resolve_report(test.id(62), 'dismissed')$$);
SELECT test.logs('sanction_content', 'sanction', $$SELECT sanction_content('comment', test.id(22), 'removal', 'Rude')$$);
SELECT test.be(2), appeal_sanction(id, 'Not rude'), test.be('none') FROM sanctions;
SELECT test.logs('uphold_sanction', 'sanction', 'SELECT uphold_sanction(id) FROM sanctions');
SELECT test.logs('reverse_sanction', 'sanction', 'SELECT reverse_sanction(id) FROM sanctions');
SELECT test.logs('sanction', 'sanction', $$SELECT sanction(test.id(2), 'space_ban', 'Rude', test.id(10))$$);
SELECT test.logs('remove_member', 'member', 'SELECT remove_member(test.id(10), test.id(3))');
SELECT test.logs('invite_member', 'member', 'SELECT invite_member(test.id(10), test.id(4))');
INSERT INTO space_members (space_id, profile_id, status) VALUES (test.id(10), test.id(3), 'pending');
SELECT test.logs('set_member_status', 'member', $$SELECT set_member_status(test.id(10), test.id(3), 'active')$$);
SELECT test.logs('set_member_role', 'member', $$SELECT set_member_role(test.id(10), test.id(3), 'moderator')$$);
SELECT test.logs('log_staff_action', 'post', $$SELECT log_staff_action('read', 'post', test.id(20), test.id(10))$$);

WITH found (name) AS (
    SELECT policyname::text FROM pg_policies WHERE schemaname = 'spaces' AND cmd <> 'SELECT' AND roles && '{authenticated, anon, public}'
    UNION SELECT proname::text FROM pg_proc
    WHERE pronamespace = 'spaces'::regnamespace AND provolatile = 'v' AND prorettype <> 'trigger'::regtype
      AND has_function_privilege('authenticated', oid, 'EXECUTE'))
SELECT test.equal(string_agg(name, ', '), NULL, 'writes that are not listed, or no longer exist')
FROM found FULL JOIN (TABLE test.covered UNION TABLE test.not_for_staff) AS listed USING (name)
WHERE found.name IS NULL OR listed.name IS NULL;
SELECT test.equal(count(*), 0, 'verification faults') FROM community_core.verify_audit('audit_logs');
