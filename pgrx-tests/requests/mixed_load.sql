-- Writes that meet on few rows of a site of 30 people. Each call of test.act(module) runs one at random, and notes how
-- it ended. ?a and ?b are numbers from 21 to 24, ?c is from 1 to 4. Refusals are part of the load.
\ir requests.sql
\set size 30
\ir site/all.sql
SELECT community_core.recount_counters();
INSERT INTO spaces.answers (id, question_id, author_id, body)
SELECT test.id(900 + n), test.id(1), test.id(n), 'In spring.' FROM generate_series(21, 24) AS n
UNION ALL SELECT test.id(800 + n), test.id(1000030), test.id(n), 'In autumn.' FROM generate_series(21, 24) AS n;
UPDATE spaces.events SET capacity = 2 WHERE id = test.id(2);
-- Quotas still count, since that takes locks.
SELECT format('ALTER DATABASE %I SET %s = %s', current_database(), name, max_val) FROM pg_settings WHERE name ~ '^community_core.quota_' \gexec

CALL test.add_requests('spaces', $$
?a | INSERT INTO votes (answer_id, value) VALUES ({9?b}, 1) ON CONFLICT (answer_id, profile_id) DO UPDATE SET value = -votes.value
?a | INSERT INTO votes (post_id, value) VALUES ({10000?b}, 1)
?a | DELETE FROM votes WHERE answer_id = {9?b}
?a | DELETE FROM votes WHERE post_id = {10000?b}
1 | SELECT accept_answer({9?a})
1 | SELECT accept_answer({8?a})
1 | SELECT unaccept_answer({1})
?a | SELECT delete_answer({9?a})
?a | SELECT restore_content('answer', {9?a})
?a | UPDATE answers SET body = 'Edit ?b' WHERE id = {9?a}
?a | UPDATE posts SET body = 'Edit ?b' WHERE id = {10000?a}
?a | INSERT INTO answers (question_id, body) VALUES ({1000030}, 'Never.')
?a | INSERT INTO comments (post_id, answer_id, body) VALUES ({1}, {9?b}, 'Why?')
?a | INSERT INTO comments (post_id, parent_id, body) VALUES ({1}, {10000?b}, 'Why?')
?a | SELECT delete_comment({10000?a})
?a | SELECT restore_content('comment', {10000?a})
1 | SELECT move_comment({1000030}, {10000?a})
?a | SELECT mark_all_read()
?a | SELECT send_message({?c}, 'Hello')
?c | SELECT send_message({?a}, 'Hello')
?a | INSERT INTO blocks (blocked_id) VALUES ({4})
?a | DELETE FROM blocks WHERE blocked_id = {4}
?a | SELECT book_ticket({2})
?a | SELECT cancel_ticket(id) FROM event_tickets WHERE event_id = {2} AND status <> 'cancelled'
?a | SELECT join_waitlist({2})
?a | SELECT leave_waitlist({2})
?a | SELECT join_space({2})
?a | SELECT leave_space({2})
2 | UPDATE events SET venue = 'Room ?c' WHERE id = {2}
$$);
CALL test.add_requests('founders', $$
?a | INSERT INTO social_feed_reactions (post_id) VALUES ({?b})
?a | DELETE FROM social_feed_reactions WHERE post_id = {?b}
?a | INSERT INTO social_feed_comments (post_id, content) VALUES ({?b}, 'Yes')
?a | DELETE FROM social_feed_comments WHERE id = (SELECT id FROM social_feed_comments WHERE post_id = {?b} AND author_id = {?a} LIMIT 1)
?a | UPDATE social_feed_posts SET is_public = ?c > 1 WHERE id = {?a}
?a | SELECT request_connection({?b})
?a | SELECT block_member({?b})
?a | UPDATE founder_connections SET status = 'blocked' WHERE requester_id = {?b} AND recipient_id = {?a}
?a | SELECT unblock_member({?b})
?a | DELETE FROM founder_connections WHERE requester_id = {?a} AND recipient_id = {?b}
?a | INSERT INTO founder_messages (recipient_id, content) VALUES ({?b}, 'Hello')
?a | SELECT mark_messages_read({?b})
?a | UPDATE consent_preferences SET enabled = NOT enabled WHERE category = 'directory'
?a | INSERT INTO consent_preferences (category, enabled) VALUES ('benchmarks', ?c > 2)
    ON CONFLICT (user_id, category) DO UPDATE SET enabled = excluded.enabled
?a | UPDATE community_profiles SET bio = 'Edit ?b'
?a | SELECT record_checkin()
$$);
CALL test.add_requests('forum', $$
?a | INSERT INTO community_post_likes (post_id) VALUES ({?b})
?a | DELETE FROM community_post_likes WHERE post_id = {?b}
?a | INSERT INTO community_post_replies (post_id, content) VALUES ({?b}, 'Yes')
?a | SELECT delete_reply({?a})
?a | SELECT restore_content('reply', {?a})
?a | SELECT delete_post({?a})
?a | SELECT restore_content('post', {?a})
?a | INSERT INTO resource_ratings (resource_id, rating) VALUES ({?b}, ?c) ON CONFLICT (resource_id, user_id) DO UPDATE SET rating = ?c
?a | SELECT download_resource({?b})
?a | SELECT start_goal({?c})
?a | SELECT pause_goal({?c})
?a | SELECT resume_goal({?c})
?a | SELECT complete_goal({?c})
?a | SELECT change_name('Name ?b')
$$);
CALL test.add_requests('tenancy', $$
1 | INSERT INTO revenue (customer_id, amount, date) VALUES ({10000?a}, 5, current_date - ?c), ({10000?b}, 5, current_date)
1 | UPDATE revenue SET customer_id = {10000?b} WHERE id = (SELECT id FROM revenue WHERE customer_id = {10000?a} LIMIT 1)
1 | UPDATE customers SET name = 'Name ?b' WHERE id = {10000?a}
1 | SELECT delete_customer({10000?a})
1 | SELECT restore_customer({10000?a})
1 | UPDATE organizations SET name = 'Firm ?c'
1 | SELECT invite_member('?a@example.org')
?a | SELECT accept_invitation(invitation_id) FROM my_invitations()
?a | SELECT switch_organization(CASE WHEN ?c > 2 THEN {1} ELSE {?a} END)
?a | UPDATE profiles SET full_name = 'Name ?b' WHERE id = {?a}
1 | SELECT set_member_role({?a}, CASE WHEN ?c > 2 THEN 'admin' ELSE 'member' END)
1 | SELECT remove_member({?a})
service | SELECT record_ai_usage(organization_id => {1}, user_id => {1}, query_id => gen_random_uuid(), model => 'small',
    input_tokens => 1, output_tokens => 1, cost_usd => 0)
$$);
CALL test.add_requests('linkup', $$
service | WITH made AS MATERIALIZED (
    SELECT id FROM create_linkup({?c}, {1}, '{"activity_key": "coffee", "time_window": "SAT_MORNING", "group_size": {"min": 2, "max": 3}}',
    gen_random_uuid()::text, now() + interval '2 days', now() + interval '1 day')
    WHERE NOT EXISTS (SELECT FROM linkups WHERE initiator_user_id = {?c} AND state IN ('broadcasting', 'locked')))
    SELECT count(invite_user(id, test.id(n), gen_random_uuid()::text)), broadcast(id) FROM made, generate_series(21, 24) AS n GROUP BY id
?a | SELECT accept_invite(id) FROM linkup_invites WHERE state = 'pending' LIMIT 1
service | SELECT accept_invite(id) FROM linkup_invites WHERE invited_user_id = {?a} AND state = 'pending' LIMIT 1
?a | SELECT leave(linkup_id) FROM linkup_invites WHERE state = 'accepted' ORDER BY created_at DESC LIMIT 1
service | SELECT lock_linkup(id, lock_version) FROM linkups WHERE initiator_user_id = {?c} AND state = 'broadcasting' LIMIT 1
service | SELECT cancel(id) FROM linkups WHERE initiator_user_id = {?c} AND state IN ('broadcasting', 'locked') AND ?a > 22 LIMIT 1
service | UPDATE linkups SET max_size = 2 + ?c WHERE id = (SELECT id FROM linkups WHERE state = 'broadcasting' AND initiator_user_id = {?c} LIMIT 1)
?a | INSERT INTO user_blocks (blocked_user_id) VALUES ({?b})
?a | DELETE FROM user_blocks
?a | UPDATE users SET first_name = 'Ada ?b'
$$);

CREATE UNLOGGED TABLE test.outcomes (place integer, state text, detail text);
CREATE PROCEDURE test.act(chosen_module text) LANGUAGE plpgsql AS $$
DECLARE
    request CONSTANT test.requests := (SELECT r FROM test.requests r WHERE module = chosen_module ORDER BY random() LIMIT 1);
    line    CONSTANT text := replace(replace(replace(request.caller || ' | ' || request.statement,
        '?a', floor(21 + 4 * random())::text), '?b', floor(21 + 4 * random())::text), '?c', floor(1 + 4 * random())::text);
    context text;
BEGIN
    PERFORM test.begin_request(request.module, split_part(line, ' | ', 1));
    EXECUTE test.with_ids(split_part(line, ' | ', 2));
    RESET ROLE;
    INSERT INTO test.outcomes VALUES (request.place, '00000');
EXCEPTION WHEN deadlock_detected OR integrity_constraint_violation OR insufficient_privilege OR data_exception OR raise_exception THEN
    GET STACKED DIAGNOSTICS context = PG_EXCEPTION_CONTEXT;
    INSERT INTO test.outcomes VALUES (request.place, SQLSTATE, CASE SQLSTATE WHEN '40P01' THEN context ELSE SQLERRM END);
END
$$;
