CALL test.add_requests('forum', $$
1 | SELECT * FROM feed() p LEFT JOIN author(p) ON true | plans: a wrapper in SQL lets the policies see the caller
1 | SELECT * FROM feed({100}) | plans: a wrapper in SQL lets the policies see the caller
1 | SELECT * FROM community_posts p, author(p) WHERE category = 'sales' ORDER BY created_at DESC LIMIT 20
1 | post := INSERT INTO community_posts (title, content) VALUES ('Quinces', 'Who buys them?') RETURNING id
2 | reply := INSERT INTO community_post_replies (post_id, content) VALUES ({1}, 'Three lines.') RETURNING id
2 | INSERT INTO community_post_likes (post_id) VALUES ({1}) RETURNING *
2 | DELETE FROM community_post_likes WHERE post_id = {1} AND user_id = {2}
2 | SELECT * FROM community_post_replies r, author(r) WHERE post_id = {1} ORDER BY created_at LIMIT 20
2 | SELECT * FROM community_post_replies WHERE post_id = {1} | grows: it returns the whole thread
9 | SELECT * FROM unread_posts()
9 | SELECT record_visit()
2 | SELECT * FROM search_forum('quinces') | plans: the best plan depends on the words
2 | SELECT change_name('Bob')
2 | report := INSERT INTO reports (target_type, target_id, reason) VALUES ('post', {post}, 'An advertisement') RETURNING id
service | SELECT * FROM report_cases
service | SELECT resolve_report({report}, 'dismissed')
service | SELECT pin_post({post})
2 | SELECT delete_reply({reply})
1 | SELECT delete_post({1})
1 | SELECT restore_content('post', {1})
2 | SELECT start_goal({1})
2 | SELECT pause_goal({1})
2 | SELECT resume_goal({1})
2 | SELECT complete_goal({1})
2 | SELECT * FROM goal_metrics
guest | SELECT * FROM resource_catalog ORDER BY published_at DESC LIMIT 20
guest | SELECT download_resource({1}, 'grace@example.org')
2 | SELECT download_resource({1})
2 | INSERT INTO resource_ratings (resource_id, rating) VALUES ({1}, 5)
3 | SELECT * FROM resource_ratings r, author(r) WHERE resource_id = {1}
$$);
