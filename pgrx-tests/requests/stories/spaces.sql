CALL test.add_requests('spaces', $$
2 | SELECT * FROM spaces ORDER BY name LIMIT 20
guest | SELECT * FROM spaces WHERE slug = 'club-1'
guest | SELECT * FROM profiles ORDER BY id LIMIT 20
guest | SELECT * FROM front_page('hot') p LEFT JOIN profiles a ON a.id = p.author_id | plans: a wrapper in SQL lets the policies see the caller
2 | SELECT * FROM front_page('newest', after_id => {100}) | plans: a wrapper in SQL lets the policies see the caller
2 | SELECT * FROM front_page('top') | plans: a wrapper in SQL lets the policies see the caller
2 | SELECT * FROM front_page('hot', {1}) | plans: a wrapper in SQL lets the policies see the caller
2 | SELECT * FROM posts WHERE space_id = {1} ORDER BY created_at DESC LIMIT 20
2 | SELECT * FROM space_members m, profiles(m) WHERE space_id = {1} ORDER BY profile_id LIMIT 20
2 | SELECT * FROM space_rules WHERE space_id = {1}
2 | SELECT * FROM privilege_thresholds WHERE space_id = {1}
2 | SELECT * FROM tags WHERE space_id = {1}
2 | space := SELECT id FROM create_space('garden', 'Garden')
3 | SELECT join_space({space})
2 | SELECT invite_member({space}, {4})
2 | SELECT set_member_role({space}, {3}, 'moderator')
3 | SELECT leave_space({space})
1 | SELECT remove_member({1}, {19})
3 | INSERT INTO follows (space_id) VALUES ({1})
2 | question := INSERT INTO posts (space_id, post_type, title) VALUES ({1}, 'question', 'Who eats my cabbage?') RETURNING id
2 | INSERT INTO post_tags (post_id, tag_id) VALUES ({question}, {1})
2 | UPDATE posts SET body = 'Round holes.' WHERE id = {question}
2 | SELECT * FROM post_versions WHERE post_id = {question}
3 | SELECT * FROM search('cabbage') | plans: the best plan depends on the words
2 | bounty := INSERT INTO bounties (target_type, target_id, amount, currency, expires_at)
    VALUES ('question', {question}, 50, 'EUR', now() + interval '7 days') RETURNING id
service | SELECT fund_bounty({bounty}, 'pi_beans')
3 | answer := INSERT INTO answers (question_id, body) VALUES ({question}, 'Snails.') RETURNING id
4 | SELECT * FROM questions q, answers(q) WHERE post_id = {question}
4 | INSERT INTO votes (post_id, value) VALUES ({1}, 1) RETURNING *
4 | INSERT INTO votes (answer_id, value) VALUES ({answer}, -1)
4 | DELETE FROM votes WHERE post_id = {1}
2 | SELECT accept_answer({answer})
2 | SELECT unaccept_answer({question})
1 | SELECT close_question({question}, 'Asked before')
2 | SELECT reputation({1}, {1})
2 | comment := INSERT INTO comments (post_id, body) VALUES ({1}, 'Why?') RETURNING id
3 | INSERT INTO comments (post_id, parent_id, body) VALUES ({1}, {comment}, 'Ask <@' || {4} || '>')
2 | SELECT * FROM comments WHERE post_id = {1} ORDER BY path LIMIT 20
2 | SELECT * FROM comments WHERE post_id = {1} ORDER BY path | grows: it returns the whole thread
guest | SELECT * FROM comment_thread({1}) | grows: it returns the whole thread; plans: a wrapper in SQL lets the policies see the caller
guest | SELECT * FROM comment_thread({2}) | plans: a wrapper in SQL lets the policies see the caller
2 | SELECT delete_comment({comment})
2 | SELECT restore_content('comment', {comment})
3 | SELECT * FROM unread
3 | SELECT mark_seen()
1 | SELECT * FROM notifications WHERE profile_id = {1} AND channel = 'in_app' ORDER BY id DESC LIMIT 20
1 | SELECT count(*) FROM notifications WHERE channel = 'in_app' AND read_at IS NULL
1 | SELECT mark_all_read()
1 | message := SELECT send_message({2}, 'Hello')
1 | INSERT INTO direct_message_messages (thread_id, body) VALUES ({2}, 'Again')
1 | SELECT * FROM inbox()
2 | SELECT * FROM thread_messages({2}) | plans: a wrapper in SQL lets the policies see the caller
1 | SELECT * FROM direct_message_messages WHERE thread_id = {3} ORDER BY id DESC LIMIT 20
    | grows: the policy lists the caller's own threads, so that a query without a thread reads only those
2 | SELECT mark_thread_read({2})
1 | SELECT delete_message({message})
1 | INSERT INTO blocks (blocked_id) VALUES ({18})
4 | report := INSERT INTO reports (target_type, target_id, reason) VALUES ('answer', {answer}, 'Spam') RETURNING id
1 | SELECT * FROM report_cases
1 | SELECT claim_report({report})
1 | sanction := SELECT id FROM sanction_content('answer', {answer}, 'removal', 'No advertisements')
1 | SELECT resolve_report({report}, 'upheld')
3 | SELECT * FROM sanctions WHERE profile_id = {3}
3 | SELECT appeal_sanction({sanction}, 'It is none')
1 | SELECT reverse_sanction({sanction})
1 | SELECT sanction({17}, 'space_ban', 'Spam', {1})
1 | SELECT pin_post({question}), lock_thread({question})
1 | SELECT * FROM audit_logs WHERE space_id = {1} ORDER BY id DESC LIMIT 20
1 | INSERT INTO automod_rules (space_id, rule_type, config) VALUES ({1}, 'rate_limit', '{"count": 9, "seconds": 60}'), ({1}, 'first_post', '{}')
30 | INSERT INTO comments (post_id, body) VALUES ({1}, 'Does it work?')
2 | SELECT * FROM events WHERE start_at > now() ORDER BY start_at LIMIT 20
2 | ticket := SELECT id FROM book_ticket({1})
2 | SELECT * FROM event_tickets
2 | SELECT * FROM materials WHERE owner_type = 'event' AND owner_id = {1}
2 | SELECT cancel_ticket({ticket})
1 | event := INSERT INTO events (space_id, title, start_at, end_at, capacity, price, currency, meeting_link)
    VALUES ({1}, 'Apples', now() + interval '1 hour', now() + interval '2 hours', 1, 5, 'EUR', 'https://example.org/') RETURNING id
    | plans: PostgreSQL checks its foreign key under two search paths
1 | SELECT publish_event({event})
2 | ticket := SELECT id FROM book_ticket({event})
3 | SELECT join_waitlist({event})
service | code := SELECT qr_code FROM pay_ticket({ticket}, 'pi_apples')
2 | SELECT * FROM event_links({event})
1 | SELECT check_in({code})
1 | UPDATE events SET venue = 'The orchard' WHERE id = {event}
1 | SELECT cancel_event({event})
guest | SELECT * FROM workshops w JOIN workshop_sessions s ON s.workshop_id = w.id WHERE w.space_id = {1}
2 | INSERT INTO workshop_enrollments (workshop_id) VALUES ({1})
2 | SELECT count(*) FROM workshop_links({1})
2 | submission := INSERT INTO assignment_submissions (assignment_id, submission_url) VALUES ({1}, 'https://example.org/') RETURNING id
1 | SELECT grade_submission({submission}, 90)
2 | donation := INSERT INTO donations (target_type, target_id, amount, currency) VALUES ('space', {1}, 100, 'USD') RETURNING id
service | SELECT complete_donation({donation}, 'ch_1', 3)
1 | SELECT * FROM donation_totals('space', {1})
2 | INSERT INTO pledges (target_type, target_id, interval, amount, currency) VALUES ('space', {1}, 'month', 5, 'EUR')
$$);
