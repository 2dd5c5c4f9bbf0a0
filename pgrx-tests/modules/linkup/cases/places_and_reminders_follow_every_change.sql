-- modules: linkup
-- slow
\ir ../../../support/consequences/linkup.sql
INSERT INTO linkup_reminders (linkup_id, user_id, reminder_type, scheduled_for, idempotency_key)
VALUES (test.linkup(), test.id(2), 'soon', now() + interval '7 hours', 'soon');

INSERT INTO test.things VALUES
    ('accepted', $$SELECT test.number(invited_user_id) FROM linkup_invites WHERE state = 'accepted'$$),
    ('pending', $$SELECT test.number(invited_user_id) FROM linkup_invites WHERE state = 'pending'$$),
    ('told', $$SELECT concat(reminder_type, test.number(user_id)) FROM linkup_reminders WHERE status = 'pending' AND reminder_type <> 'soon'$$),
    ('hours to the reminder', $$SELECT (extract(epoch FROM scheduled_for - now()) / 3600)::int FROM linkup_reminders
                                WHERE status = 'pending' AND reminder_type = 'soon'$$),
    ('hours of the offer', $$SELECT (extract(epoch FROM expires_at - now()) / 3600)::int FROM linkup_invites WHERE offered_at IS NOT NULL$$);
\set lock 'SELECT lock_linkup(test.linkup(), 0); '
\set pass 'UPDATE linkups SET event_time = now() - interval ''1 hour''; '
\set pay 'UPDATE entitlements SET eligible_to_participate = true; '
INSERT INTO test.causes VALUES
    -- Changes are announced.
    ($$UPDATE linkups SET venue = venue$$, '2 | 3 4 | - | 7 | -'),
    ($$UPDATE linkups SET venue = '{"name": "Park"}'$$, '2 | 3 4 | moved1 moved2 moved3 | 7 | -'),
    (:'lock' || $$UPDATE linkups SET event_time = event_time + '1 day'$$, '2 | 3 | moved1 moved2 moved3 | 31 | -'),
    (:'lock' || $$SELECT cancel(test.linkup())$$, '- | - | canceled waitlist_closed3 | - | -'),
    (:'lock' || $$UPDATE linkup_participants SET status = 'canceled' WHERE user_id = test.id(2)$$,
        '- | 3 | participant_left1 place_canceled2 place_offered3 | - | 4'),
    ($$UPDATE entitlements SET eligible_to_participate = false WHERE user_id = test.id(2); $$ || :'lock',
        '3 | - | moved_up3 place_canceled2 | - | -'),
    -- Closed is closed.
    (:'lock' || $$SELECT decline_invite(test.invite(2)); UPDATE linkups SET event_time = now() + '2 hours'$$,
        '- | 3 | moved1 moved3 participant_left1 place_offered3 | - | 1'),
    (:'pass' || $$UPDATE linkups SET max_size = 6; SELECT accept_invite(test.invite(4))$$, '2 | 3 | - | -2 | -'),
    (:'pass' || :'lock', '23514'),
    (:'pass' || $$SELECT invite_user(test.linkup(), test.id(6), 'late')$$, '23514'),
    (:'lock' || $$UPDATE linkups SET event_time = now(), max_size = 6; SELECT test.be('service_role');
        INSERT INTO linkup_participants (linkup_id, user_id, role) VALUES (test.linkup(), test.id(6), 'participant')$$, '23514'),
    ($$SELECT expire_due(now() + '9 hours')$$, '- | - | expired2 waitlist_closed3 | - | -'),
    -- A person who has become eligible is invited again.
    (:'pay' || $$SELECT invite_user(test.linkup(), test.id(5), 'again')$$, '2 | 3 4 5 | - | 7 | -'),
    ($$SELECT test.be(1); SELECT invite_user(test.linkup(), test.id(n), 'again' || n) FROM generate_series(4, 5) n$$, '2 | 3 4 | - | 7 | -'),
    ($$UPDATE entitlements SET eligible_to_participate = false; SELECT accept_invite(test.invite(4)); $$ || :'pay'
        || $$UPDATE linkups SET max_size = 4; SELECT accept_invite((invite_user(test.linkup(), test.id(4), 'again')).id)$$,
        '2 3 4 | - | moved_up3 | 7 | -'),
    ($$SELECT decline_invite(test.invite(4)); SELECT invite_user(test.linkup(), test.id(4), 'again')$$, '23505');
-- Losing access ends everything that came with it.
INSERT INTO test.causes
SELECT format(removal, person) || $$; UPDATE linkups SET venue = '{"name": "Park"}'$$, expected
FROM (VALUES ($$UPDATE users SET state = 'suspended' WHERE id = test.id(%s)$$), ($$SELECT delete_user(test.id(%s))$$),
             ($$INSERT INTO safety_holds (user_id, state) VALUES (test.id(%s), 'hard_hold')$$)) AS removals (removal),
     (VALUES (1, '- | - | canceled waitlist_closed3 | - | -'), (2, '3 | 4 | moved1 moved3 moved_up3 | - | -'),
             (3, '2 | 4 | moved1 moved2 | 7 | -'), (4, '2 | 3 | moved1 moved2 moved3 | 7 | -')) AS people (person, expected);
CALL test.check_causes();

-- A move replaces the unsent messages of an earlier transaction's move.
UPDATE linkups SET venue = '{"name": "Park"}';
UPDATE linkups SET venue = '{"name": "Pier"}';
SELECT test.equal(array_agg(test.number(user_id) ORDER BY user_id), '{1,2,3}')
FROM linkup_reminders WHERE status = 'pending' AND reminder_type = 'moved';

-- A smaller LinkUp takes back its newest offer.
INSERT INTO test.things VALUES
    ('offered', $$SELECT test.number(invited_user_id) FROM linkup_invites WHERE offered_at IS NOT NULL$$),
    ('waiting', $$SELECT test.number(invited_user_id) FROM linkup_invites i WHERE is_waiting(i)$$),
    ('told', $$SELECT test.number(user_id) FROM linkup_reminders WHERE status = 'pending' AND reminder_type = 'place_offered'$$);
\set grow 'SELECT accept_invite(test.invite(4)); ' :lock 'UPDATE linkups SET max_size = 4; '
INSERT INTO test.causes VALUES (:'grow', '3 4 | - | 3 4'), (:'grow' || 'UPDATE linkups SET max_size = 3', '3 | 4 | 3');
CALL test.check_causes();
