CALL test.add_requests('founders', $$
1 | SELECT * FROM community_directory ORDER BY display_name LIMIT 20
1 | SELECT * FROM community_directory WHERE stage = 'seed' AND industry = 'health' ORDER BY display_name LIMIT 20
1 | SELECT * FROM community_profiles WHERE user_id = {2}
2 | UPDATE community_profiles SET bio = 'Clinics without queues'
1 | SELECT * FROM search_members('clinics') | plans: the best plan depends on the words
1 | INSERT INTO consent_preferences (category, enabled) VALUES ('benchmarks', true)
3 | UPDATE consent_preferences SET enabled = false WHERE category = 'directory'
1 | SELECT * FROM consent_audit_log ORDER BY changed_at DESC LIMIT 20
1 | SELECT reputation_total(user_id) FROM (SELECT user_id FROM community_directory LIMIT 20) AS page
1 | SELECT * FROM reputation_leaderboard ORDER BY rank LIMIT 20 | grows: a rank compares everybody's sum
1 | SELECT * FROM social_feed_posts p LEFT JOIN author(p) a ON true ORDER BY created_at DESC LIMIT 20
1 | post := INSERT INTO social_feed_posts (content) VALUES ('It works.') RETURNING id
2 | INSERT INTO social_feed_reactions (post_id, reaction_type) VALUES ({1}, 'celebrate') RETURNING *
2 | DELETE FROM social_feed_reactions WHERE post_id = {1} AND user_id = {2}
2 | INSERT INTO social_feed_comments (post_id, parent_comment_id, content) VALUES ({1}, {1}, 'Yes') RETURNING *
2 | SELECT * FROM social_feed_comments c, author(c) WHERE post_id = {1} ORDER BY created_at DESC LIMIT 20
2 | SELECT * FROM social_feed_comments WHERE post_id = {1} | grows: it returns the whole thread
1 | DELETE FROM social_feed_posts WHERE id = {post}
1 | SELECT request_connection({2})
2 | SELECT request_connection({1})
2 | SELECT * FROM founder_connections c, requester(c)
2 | INSERT INTO founder_messages (recipient_id, content) VALUES ({1}, 'Shall we talk?')
1 | INSERT INTO founder_messages (recipient_id, content) VALUES ({4}, 'We have not met.')
1 | SELECT * FROM inbox(page_size => 20) m, sender(m)
1 | SELECT * FROM inbox({21})
1 | SELECT count(*) FROM founder_messages WHERE recipient_id = {1} AND NOT is_read
1 | SELECT mark_messages_read({2})
1 | SELECT block_member({5})
1 | SELECT unblock_member({5})
1 | SELECT * FROM cohorts c JOIN cohort_members m ON m.cohort_id = c.id, member(m)
1 | SELECT record_checkin()
$$);
