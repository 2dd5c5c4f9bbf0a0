-- modules: spaces
-- slow
\ir ../../../support/consequences/space.sql
\set queue 'SET LOCAL community_core.spaces_notify_at_once = 0; '
\set send '; SELECT test.be(''none''); SELECT send_announcements() FROM generate_series(1, 30)'
\set move '; SELECT test.be(1); UPDATE events SET venue = ''Barn''; UPDATE workshop_sessions SET location = ''Barn''; '

-- Losing access ends everything that came with it.
BEGIN;
INSERT INTO webhooks (target_url, secret) VALUES ('https://site.example.org/', repeat('s', 32));
INSERT INTO test.things VALUES
    ('tickets', $$SELECT count(*) FROM event_tickets WHERE profile_id = test.id(2) AND status <> 'cancelled'$$),
    ('waitlists', $$SELECT count(*) FROM event_waitlist WHERE profile_id = test.id(2) AND status IN ('waiting', 'offered')$$),
    ('offers to the next', $$SELECT count(*) FROM event_tickets WHERE profile_id = test.id(4)$$),
    ('refunds', $$SELECT count(*) FROM webhook_deliveries WHERE event_type = 'ticket.cancelled'$$),
    ('workshop', $$SELECT status FROM workshop_enrollments$$),
    ('news', $$SELECT count(DISTINCT type) FROM notifications WHERE profile_id = test.id(2) AND (payload::text ~ 'Barn' OR payload ? 'post_id')$$),
    ('told', $$SELECT count(DISTINCT type) FROM notifications WHERE type IN ('ticket.cancelled', 'enrollment.dropped', 'webhook.paused')$$),
    ('invitations', $$SELECT count(*) FROM space_members WHERE status = 'pending'$$),
    ('webhook', $$SELECT status FROM webhooks WHERE space_id IS NOT NULL$$);
INSERT INTO test.causes
SELECT statements, '0 | 0 | 3 | 3 | dropped | 0 | 3 | 0 | paused'
FROM (VALUES
    ($$SELECT test.be(1), sanction(test.id(2), 'space_ban', 'Threats', test.id(10), now() + '1 day')$$),
    ($$SELECT test.be('service_role'), sanction(test.id(2), 'site_ban', 'Threats')$$),
    ($$SELECT test.be(1), remove_member(test.id(10), test.id(2))$$),
    ($$SELECT test.be(2), leave_space(test.id(10))$$),
    ($$UPDATE spaces SET visibility = 'public'; SELECT set_member_status(test.id(10), test.id(2), 'banned')$$),
    ($$UPDATE spaces SET visibility = 'public'; SELECT remove_member(test.id(10), test.id(2)); UPDATE spaces SET visibility = 'restricted'$$)
) AS losses (loss), LATERAL (VALUES (loss || :'move'), (:'queue' || :'move' || loss || :'send')) AS orders (statements);
INSERT INTO test.causes VALUES
    ($$SELECT sanction(test.id(2), 'shadow_ban', 'Spam')$$ || :'move', '3 | 2 | 0 | 0 | enrolled | 5 | 0 | 1 | active'),
    ($$UPDATE spaces SET visibility = 'public'; SELECT remove_member(test.id(10), test.id(2))$$ || :'move',
        '3 | 2 | 0 | 0 | enrolled | 5 | 1 | 0 | paused');
CALL test.check_causes();

-- A place that has outlived its holder's access, as before an upgrade, is of no use. A guest's place is.
SET LOCAL session_replication_role = replica;
DELETE FROM space_members WHERE profile_id = test.id(2);
SET LOCAL session_replication_role = origin;
INSERT INTO test.things VALUES ('told', $$SELECT DISTINCT test.number(profile_id) FROM notifications WHERE type ~ 'moved|offered|reminder'$$);
INSERT INTO test.causes VALUES
    (:'move', '3 4'),
    ($$SELECT remind_ticket_holders()$$, '3'),
    ($$UPDATE events SET capacity = 2 WHERE id = test.id(22)$$, '4'),
    ($$SELECT check_in(qr_code) FROM event_tickets WHERE event_id = test.id(21)$$, '23514'),
    ($$SELECT pay_ticket(id, 'pi') FROM event_tickets WHERE event_id = test.id(23)$$, '23514'),
    ($$UPDATE events SET capacity = 9; INSERT INTO event_tickets (event_id, profile_id, price, qr_code) VALUES (test.id(21), test.id(6), 0, 'guest');
       SELECT check_in('guest')$$ || :'move', '3 4 6');
CALL test.check_causes();
ROLLBACK;

-- People who hold or wait for a place are told, at once or through the queue.
INSERT INTO test.things VALUES
    ('mails', $$SELECT type || test.number(profile_id) FROM notifications WHERE channel = 'email' AND NOT payload ? 'post_id'$$),
    ('links in payloads', $$SELECT type FROM notifications WHERE payload::text ~ 'https'$$);
INSERT INTO test.causes
SELECT way || 'SELECT test.be(1); ' || change || :'send', told || ' | -'
FROM (VALUES
    ($$UPDATE events SET start_at = start_at + '1 hour' WHERE id = test.id(21)$$, 'event.moved2 event.moved4'),
    ($$UPDATE events SET venue = 'Barn' WHERE id = test.id(24)$$, 'event.moved2 event.moved4'),
    ($$UPDATE events SET meeting_link = 'https://example.org/new' WHERE id = test.id(21)$$, 'event.link_changed2 event.link_changed4'),
    ($$UPDATE event_access SET meeting_link = NULL WHERE event_id = test.id(21)$$, 'event.link_changed2 event.link_changed4'),
    ($$UPDATE events SET meeting_link = 'https://example.org/old', venue = venue, title = 'Night'$$, '-'),
    ($$SELECT cancel_event(test.id(21))$$, 'event.cancelled2 event.cancelled4'),
    ($$SELECT cancel_ticket(id) FROM event_tickets WHERE event_id = test.id(21)$$, 'event.place_offered4 ticket.cancelled2'),
    ($$SELECT test.be(2); SELECT cancel_ticket(id) FROM event_tickets WHERE event_id = test.id(21)$$, 'event.place_offered4'),
    ($$SELECT test.be('none'); SELECT remind_ticket_holders();
       UPDATE events SET start_at = now() + '2 days', end_at = now() + '3 days' WHERE id = test.id(21)$$, 'event.moved2 event.moved4 event.reminder3'),
    ($$UPDATE workshop_sessions SET start_at = start_at + '1 hour'$$, 'workshop.moved2'),
    ($$UPDATE workshop_sessions SET location = 'Barn'$$, 'workshop.moved2'),
    ($$UPDATE workshop_sessions SET meeting_link = 'https://example.org/new'$$, 'workshop.link_changed2'),
    ($$INSERT INTO workshop_sessions (workshop_id, start_at, end_at, meeting_link)
       VALUES (test.id(30), now() + '1 day', now() + '2 days', 'https://example.org/new')$$, 'workshop.session_added2'),
    ($$DELETE FROM workshop_sessions$$, 'workshop.session_cancelled2'),
    ($$UPDATE workshops SET status = 'cancelled'$$, 'workshop.cancelled2'),
    ($$UPDATE workshop_enrollments SET status = 'dropped'$$, 'enrollment.dropped2'),
    ($$SELECT remove_member(test.id(10), test.id(6)); SELECT invite_member(test.id(10), test.id(6)) FROM generate_series(1, 2)$$, 'space.invited6'),
    ($$SELECT test.be('service_role'); SELECT remove_member(test.id(10), test.id(6)), invite_member(test.id(10), test.id(6));
       SELECT test.be(6); SELECT test.equal(join_space(test.id(10)), 'active')$$, 'space.invited6')
) AS changes (change, told), (VALUES (''), (:'queue')) AS ways (way);
CALL test.check_causes();

-- Removed content is no longer announced. The comment is on the answer, so each text covers the later ones.
CREATE TABLE test.texts (kind, number, remaining) AS VALUES ('post', 41, 0), ('answer', 42, 1), ('comment', 43, 2);
INSERT INTO test.things VALUES
    ('in the application', $$SELECT count(*) FROM notifications WHERE profile_id = test.id(2) AND channel = 'in_app'$$),
    ('mails', $$SELECT count(*) FROM notifications WHERE profile_id = test.id(2) AND channel = 'email'$$),
    ('webhooks', $$SELECT count(*) FROM webhook_deliveries WHERE event_type ~ 'created'$$);
INSERT INTO test.causes
SELECT format(removal, kind, number), format('%1$s | %1$s | %1$s', remaining)
FROM test.texts, (VALUES
    ($$SELECT test.be(1), sanction_content(%L, test.id(%s), 'removal', 'Spam')$$),
    ($$SELECT test.be(1), sanction_content(%L, test.id(%s), 'quarantine', 'Spam')$$),
    ($$SELECT test.be(3), delete_%s(test.id(%s))$$), ($$DELETE FROM %ss$$)) AS removals (removal);
INSERT INTO test.causes VALUES
    ($$SELECT sanction(test.id(3), 'shadow_ban', 'Spam', test.id(10))$$, '0 | 0 | 0'),
    ($$UPDATE notifications SET read_at = now(), delivery_status = 'delivered'; DELETE FROM posts$$, '3 | 3 | 0'),
    ($$SELECT test.be(3), delete_message(send_message(test.id(2), 'Hello'))$$, '3 | 3 | 3'),
    (:'queue' || $$SELECT test.be(3); INSERT INTO posts (id, space_id, title) VALUES (test.id(44), test.id(10), 'Ad');
        SELECT test.be('none'); SELECT test.equal(count(*), 1) FROM spaces_private.announcements;
        SELECT test.be(3), delete_post(test.id(44))$$ || :'send', '3 | 3 | 3');
CALL test.check_causes();

-- Closed is closed: threads.
INSERT INTO test.things VALUES ('edited', $$SELECT count(*) FROM (SELECT body FROM posts UNION ALL SELECT body FROM answers
                                                                 UNION ALL SELECT body FROM comments) t WHERE body = 'New'$$);
INSERT INTO test.causes
SELECT $$SELECT lock_thread(test.id(41)); $$ || format(change, kind, number), expected
FROM test.texts, (VALUES
    ($$SELECT test.be(3); UPDATE %ss SET body = 'New'$$, '42501'),
    ($$SELECT test.be(3); UPDATE %ss SET body = body$$, '0'),
    ($$SELECT test.be(3), test.holds(delete_%s(test.id(%s)))$$, '0'),
    ($$SELECT test.be(3), delete_%1$s(test.id(%2$s)), restore_content(%1$L, test.id(%2$s))$$, '42501'),
    ($$SELECT test.be(3), delete_%1$s(test.id(%2$s)), leave_space(test.id(10)), restore_content(%1$L, test.id(%2$s))$$, '42501'),
    ($$SELECT set_member_role(test.id(10), test.id(3), 'moderator'), test.be(3); UPDATE %ss SET body = 'New'$$, '1'),
    ($$SELECT lock_thread(test.id(41), false), test.be(3); UPDATE %ss SET body = 'New'$$, '1')) AS changes (change, expected);
CALL test.check_causes();

-- Closed is closed: meetings.
INSERT INTO test.things VALUES
    ('hours of open offers', $$SELECT (extract(epoch FROM reserved_until - now()) / 3600)::int FROM event_tickets
                               WHERE status = 'reserved' AND reserved_until > now()$$);
INSERT INTO test.causes
SELECT ending || attempt, expected
FROM (VALUES ($$UPDATE events SET start_at = now() - interval '1 hour', end_at = now(); $$),
             ($$UPDATE events SET start_at = now(); SELECT complete_event(id) FROM events; $$),
             ($$SELECT cancel_event(id) FROM events; $$)) AS endings (ending),
     (VALUES ($$SELECT pay_ticket(id, 'pi') FROM event_tickets WHERE event_id = test.id(23)$$, '23514'),
             ($$SELECT test.be(2), book_ticket(test.id(24))$$, '23514'),
             ($$UPDATE events SET capacity = 9; SELECT release_places()$$, '-')) AS attempts (attempt, expected);
INSERT INTO test.causes VALUES
    ($$SELECT test.be(2), leave_waitlist(test.id(24))$$, '4'),
    ($$UPDATE events SET start_at = now() + '7 days', end_at = now() + '8 days'; SELECT test.be(2), leave_waitlist(test.id(24))$$, '24'),
    ($$UPDATE events SET start_at = now() + '2 hours'$$, '1'),
    ($$UPDATE workshop_sessions SET start_at = now() - interval '1 hour', end_at = now(); SELECT test.be(5);
       INSERT INTO workshop_enrollments (workshop_id) VALUES (test.id(30))$$, '23514');
CALL test.check_causes();

-- Taking back takes what is left.
UPDATE posts SET author_id = test.id(5);
INSERT INTO test.things VALUES
    ('reputation', $$SELECT round(sum(reputation(profile_id, space_id))::numeric, 1) FROM reputation_aggregates$$),
    ('total', $$SELECT sum(total_points) FROM reputation_aggregates$$);
INSERT INTO test.causes
SELECT format(gift, age) || $$; SELECT community_core.apply_retention_batch('reputation_events', 'summarize_created_at', 10, now(), gen_random_uuid()); $$
       || undoing, '0.0 | 0'
FROM (VALUES
    ($$INSERT INTO votes (post_id, profile_id, value, created_at) VALUES (test.id(41), test.id(2), 1, now() - interval %L)$$, 'DELETE FROM votes'),
    ($$INSERT INTO votes (answer_id, profile_id, value, created_at) VALUES (test.id(42), test.id(2), -1, now() - interval %L)$$,
        'UPDATE votes SET value = 1; DELETE FROM votes'),
    ($$UPDATE answers SET created_at = now() - interval %L; SELECT accept_answer(test.id(42))$$, 'SELECT unaccept_answer(test.id(41))'),
    ($$SET LOCAL session_replication_role = replica; UPDATE answers SET is_accepted = true, created_at = now() - interval %L;
       UPDATE questions SET accepted_answer_id = test.id(42); SET LOCAL session_replication_role = origin;
       SELECT backfill_reputation('answers')$$, 'SELECT test.be(3), delete_answer(test.id(42))')
) AS gifts (gift, undoing), (VALUES ('1 year'), ('3 years')) AS ages (age);
CALL test.check_causes();
