-- Members post, like, report, pursue goals and rate resources.
-- scenario.py describes the format.

-- Setup
INSERT INTO track_goals (id) VALUES (DEFAULT), (DEFAULT);
INSERT INTO community_resources (title, description, type, category, format, file_url, published_at)
SELECT n, n, 'guide', 'business', 'PDF', 'https://example.org/' || n, now() FROM generate_series(1, 2) n;

-- Action 2: post
TABLE people;
INSERT INTO community_posts (content) VALUES ('beans ' || :key);

-- Action 2: edit
SELECT author_id AS me, id FROM community_posts;
UPDATE community_posts SET content = 'beans ' || :key WHERE id = :id;

-- Action 9: like
SELECT me, id FROM people, community_posts;
INSERT INTO community_post_likes (post_id) VALUES (:id);

-- Action 4: unlike
SELECT user_id AS me, id FROM community_post_likes;
DELETE FROM community_post_likes WHERE id = :id;

-- Action 7: reply
SELECT me, id FROM people, community_posts;
INSERT INTO community_post_replies (post_id, content) VALUES (:id, :key);

-- Action 1: delete post
SELECT author_id AS me, id FROM community_posts;
SELECT delete_post(:id);

-- Action 3: delete reply
SELECT author_id AS me, id FROM community_post_replies;
SELECT delete_reply(:id);

-- Action 3: restore
TABLE removed_content;
SELECT restore_content(:target_type, :target_id);

-- Action 3: report
SELECT me, id FROM people, community_posts;
INSERT INTO reports (target_type, target_id, reason) VALUES ('post', :id, 'Spam');

-- Action 2: resolve
SELECT id FROM reports WHERE status = 'open';
SELECT resolve_report(:id, '{upheld,dismissed}');

-- Action 5: start goal
SELECT me, id FROM people, track_goals;
SELECT start_goal(:id);

-- Action 8: move goal
SELECT user_id AS me, goal_id FROM user_goal_history WHERE status <> 'completed';
SELECT {pause,resume,complete}_goal(:goal_id);

-- Action 3: backdate goal
SELECT id FROM user_goal_history;
UPDATE user_goal_history SET started_at = started_at - :n * interval '1 day' WHERE id = :id;

-- Action 4: download
SELECT me, id FROM people, community_resources;
SELECT download_resource(:id);

-- Action 5: rate
SELECT me, id FROM people, community_resources;
INSERT INTO resource_ratings (resource_id, rating)
VALUES (:id, {1,2,4,5})
ON CONFLICT (resource_id, user_id) DO UPDATE SET rating = excluded.rating;

-- Action 2: rename
TABLE people;
SELECT change_name(:key);

-- Never: A stored count differs from a recount.
SELECT id FROM community_posts p
WHERE likes_count <> (SELECT count(*) FROM community_post_likes WHERE post_id = p.id)
  OR replies_count <> (SELECT count(*) FROM community_post_replies WHERE post_id = p.id AND deleted_at IS NULL);

-- Never: A resource's downloads or rating differ from a recount.
SELECT id FROM community_resources r
WHERE download_count <> (SELECT count(*) FROM resource_downloads WHERE resource_id = r.id)
  OR rating <> (SELECT coalesce(round(avg(rating), 2), 0) FROM resource_ratings WHERE resource_id = r.id);

-- Never: A stored ranking differs from the number of other members who were faster, plus one.
WITH attempts AS (
    SELECT h.id, user_id, goal_id, ranking, days_to_complete AS days
    FROM user_goal_history h LEFT JOIN goal_metrics ON user_goal_history_id = h.id WHERE status = 'completed')
SELECT id FROM attempts a
WHERE ranking IS DISTINCT FROM
    (SELECT 1 + count(DISTINCT user_id) FROM attempts WHERE goal_id = a.goal_id AND user_id <> a.user_id AND days < a.days);

-- Never: The current goal is not active.
SELECT id FROM profiles p
WHERE current_goal_id IS NOT NULL
  AND current_goal_id NOT IN (SELECT goal_id FROM user_goal_history WHERE user_id = p.id AND status = 'active');

-- Hidden: Another author's deleted post.
SELECT id FROM community_posts UNION SELECT id FROM feed() UNION SELECT id FROM search_posts('beans');
SELECT id FROM community_posts WHERE deleted_at IS NOT NULL AND author_id <> :me;
