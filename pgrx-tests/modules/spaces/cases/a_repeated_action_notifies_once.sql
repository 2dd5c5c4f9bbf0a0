-- modules: spaces
-- slow
\ir ../../../support/consequences/space.sql
UPDATE posts SET author_id = test.id(5);
DELETE FROM notifications;
\set read 'SELECT test.be(''none''); UPDATE notifications SET read_at = now(), delivery_status = ''delivered''; '
\set send 'SELECT test.be(''none''); SELECT send_announcements() FROM generate_series(1, 9); '

INSERT INTO test.things VALUES
    ('in the application', $$SELECT type || test.number(profile_id) FROM notifications WHERE channel = 'in_app'$$),
    ('mails', $$SELECT type || test.number(profile_id) FROM notifications WHERE channel = 'email'$$);

-- A mention and an acceptance are announced once, also if the person has read the notification.
INSERT INTO test.causes
SELECT repeat(action || '; ' || pause, 3), told || ' | ' || told
FROM (VALUES
    ($$SELECT test.be(3); UPDATE comments SET body = '<@' || test.id(4) || '>'; UPDATE comments SET body = 'No'$$, 'comment.mention4'),
    ($$SELECT test.be(5); SELECT accept_answer(test.id(42)); SELECT unaccept_answer(test.id(41))$$, 'answer.accepted3')
) AS actions (action, told), (VALUES (''), (:'read')) AS pauses (pause);
INSERT INTO test.causes VALUES
    ($$DELETE FROM follows; SELECT test.be(4); INSERT INTO comments (post_id, body) VALUES (test.id(41), 'Hm');
       UPDATE comments SET body = '<@' || test.id(5) || '>' WHERE body = 'Hm'$$, 'post.comment5 | post.comment5');

-- News of a change replaces the unsent mails of the same kind. The application shows each change.
INSERT INTO test.causes
SELECT way || repeat('SELECT test.be(1); ' || action || '; ' || :'send', 3),
       (SELECT string_agg(one, ' ' ORDER BY one) FROM string_to_table(told, ' ') AS one, generate_series(1, 3)) || ' | ' || told
FROM (VALUES
    ($$UPDATE events SET venue = gen_random_uuid() WHERE id = test.id(21)$$, 'event.moved2 event.moved4'),
    ($$UPDATE events SET meeting_link = 'https://example.org/' || gen_random_uuid() WHERE id = test.id(21)$$, 'event.link_changed2 event.link_changed4'),
    ($$UPDATE workshop_sessions SET location = gen_random_uuid()$$, 'workshop.moved2'),
    ($$UPDATE workshop_sessions SET meeting_link = 'https://example.org/' || gen_random_uuid()$$, 'workshop.link_changed2'),
    ($$UPDATE workshop_enrollments SET status = 'enrolled'; UPDATE workshop_enrollments SET status = 'dropped'$$, 'enrollment.dropped2')
) AS actions (action, told), (VALUES (''), ('SET LOCAL community_core.spaces_notify_at_once = 0; ')) AS ways (way);
INSERT INTO test.causes VALUES
    (repeat($$UPDATE workshop_sessions SET location = gen_random_uuid(); $$ || :'read', 2),
        'workshop.moved2 workshop.moved2 | workshop.moved2 workshop.moved2');
CALL test.check_causes();

-- A mail is not sent if newer news overrides it.
\set pay 'SELECT pay_ticket(id, ''pi'') FROM event_tickets WHERE event_id = test.id(23); '
\set move 'UPDATE workshop_sessions SET location = ''Barn''; '
\set add 'INSERT INTO workshop_sessions (workshop_id, start_at, end_at) VALUES (test.id(30), now() + ''1 day'', now() + ''2 days''); '
INSERT INTO test.things VALUES ('mails', $$SELECT type FROM notifications WHERE channel = 'email' AND profile_id = test.id(2)$$);
INSERT INTO test.causes
SELECT way || news || :'send', told
FROM (VALUES
    (:'pay', 'ticket.booked'),
    (:'pay' || $$SELECT cancel_event(test.id(23)); $$, 'event.cancelled'),
    (:'pay' || $$DELETE FROM events WHERE id = test.id(23); $$, 'event.cancelled'),
    (:'pay' || $$UPDATE events SET venue = 'Barn' WHERE id = test.id(23);
                 SELECT cancel_ticket(id) FROM event_tickets WHERE event_id = test.id(23); $$, 'ticket.cancelled'),
    (:'pay' || $$SELECT test.be(2); SELECT cancel_ticket(id) FROM event_tickets WHERE event_id = test.id(23); $$, '-'),
    (:'pay' || $$SELECT cancel_ticket(id) FROM event_tickets WHERE event_id = test.id(21); $$, 'ticket.booked ticket.cancelled'),
    (:'move' || $$DELETE FROM workshop_sessions; $$, 'workshop.session_cancelled'),
    (:'move' || $$UPDATE workshop_enrollments SET status = 'dropped'; $$, 'enrollment.dropped'),
    (:'add' || :'move', 'workshop.moved workshop.moved')
) AS sequences (news, told), (VALUES (''), ('SET LOCAL community_core.spaces_notify_at_once = 0; ')) AS ways (way);
CALL test.check_causes();
