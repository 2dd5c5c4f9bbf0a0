CALL test.add_requests('linkup', $$
1 | meetup := SELECT id FROM create_linkup({1}, {1},
    '{"activity_key": "coffee", "time_window": "SAT_MORNING", "group_size": {"min": 2, "max": 3}}', 'coffee', now() + interval '2 days')
service | SELECT invite_user({meetup}, test.id(n), 'coffee:' || n) FROM generate_series(2, 5) AS n
1 | SELECT broadcast({meetup}, now() + interval '1 day')
2 | SELECT * FROM users
2 | SELECT * FROM linkups
2 | SELECT accept_invite(id) FROM linkup_invites
3 | SELECT accept_invite(id) FROM linkup_invites
4 | SELECT accept_invite(id) FROM linkup_invites
5 | SELECT decline_invite(id) FROM linkup_invites
3 | SELECT leave({meetup})
1 | SELECT lock_linkup({meetup}, 0)
2 | SELECT * FROM my_group
2 | SELECT * FROM linkup_participants p, users(p)
service | UPDATE linkups SET event_time = now() - interval '1 hour' WHERE id = {meetup}
service | SELECT complete({meetup})
1 | INSERT INTO linkup_outcomes (linkup_id, attendance_response, do_again) VALUES ({meetup}, 'attended', true)
2 | INSERT INTO linkup_outcomes (linkup_id, attendance_response, do_again) VALUES ({meetup}, 'attended', true)
1 | SELECT * FROM met_people
1 | INSERT INTO contact_exchange_choices (linkup_id, target_user_id, choice) VALUES ({meetup}, {2}, true)
2 | INSERT INTO contact_exchange_choices (linkup_id, target_user_id, choice) VALUES ({meetup}, {1}, true)
1 | SELECT * FROM my_contacts
1 | INSERT INTO user_blocks (blocked_user_id) VALUES ({2})
40 | SELECT cancel({41})
$$);
