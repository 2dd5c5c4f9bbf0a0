SET search_path = forum;
INSERT INTO profiles (id, display_name) SELECT id, 'Member ' || n FROM added WHERE n % 2 = 0;
INSERT INTO community_posts (id, author_id, title, category, content, created_at)
SELECT id, id, 'Question', 'sales', repeat('How do you write them? ', 10), at FROM added;
INSERT INTO community_post_replies (id, post_id, author_id, content, created_at) SELECT id, parent, person, 'Briefly.', at FROM children;
INSERT INTO community_post_likes (post_id, user_id) SELECT parent, person FROM children;
INSERT INTO last_visits (user_id, visited_at) SELECT id, at FROM added;
INSERT INTO community_resources (id, title, description, type, category, format, published_at)
SELECT id, 'Kit', 'Ten letters', 'template', 'marketing', 'PDF', at FROM added;
INSERT INTO resource_files (resource_id, file_url) SELECT id, 'https://example.org/kit.pdf' FROM added;
INSERT INTO resource_downloads (resource_id, user_id) SELECT parent, person FROM children;
INSERT INTO resource_ratings (resource_id, user_id, rating) SELECT id, id, 4 FROM added WHERE n > 20;
INSERT INTO track_goals (id) SELECT id FROM added;
INSERT INTO user_goal_history (id, user_id, goal_id) SELECT id, person, parent FROM children;
INSERT INTO goal_metrics (user_goal_history_id) SELECT id FROM children;
INSERT INTO reports (target_type, target_id, reporter_id, reason, status, handled_at) SELECT 'post', id, id, 'Spam', 'dismissed', at FROM added;
-- benches/upgrade.sh loads the site into releases that store no words.
DO $$
BEGIN
    IF to_regproc('forum_private.repair_words') IS NOT NULL THEN
        PERFORM forum_private.repair_words('post'), forum_private.repair_words('resource');
    END IF;
END $$;
