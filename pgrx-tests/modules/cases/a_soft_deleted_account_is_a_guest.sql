-- modules: founders,forum,tenancy
-- Ada (1) has posted. Ben (2) is soft-deleted, while his token stays valid.
INSERT INTO auth.users (id, email) VALUES (test.id(1), 'ada@example.org'), (test.id(2), 'ben@example.org');
INSERT INTO founders.consent_preferences (user_id, category, enabled) VALUES (test.id(1), 'messaging', true), (test.id(1), 'directory', true);
INSERT INTO founders.social_feed_posts (id, author_id, post_type, title, content) VALUES (test.id(1), test.id(1), 'update', 'Hello', 'Hello');
INSERT INTO forum.community_posts (id, author_id, title, content) SELECT test.id(n), test.id(n), 'Hello', 'Hello' FROM generate_series(1, 2) n;
INSERT INTO forum.track_goals (id) VALUES (test.id(1));
CREATE TABLE test.writes AS SELECT unnest(ARRAY[
    $$INSERT INTO founders.community_profiles (display_name) VALUES ('Ben')$$,
    $$INSERT INTO founders.social_feed_posts (post_type, title, content) VALUES ('update', 'Pills', 'Pills')$$,
    $$INSERT INTO founders.social_feed_comments (post_id, content) VALUES (test.id(1), 'Pills')$$,
    $$INSERT INTO founders.founder_messages (recipient_id, content) VALUES (test.id(1), 'Pills')$$,
    $$SELECT founders.request_connection(test.id(1))$$,
    $$SELECT founders.record_checkin(current_date)$$,
    $$SELECT founders.block_member(test.id(1))$$,
    $$INSERT INTO forum.community_posts (title, content) VALUES ('Pills', 'Pills')$$,
    $$INSERT INTO forum.community_post_replies (post_id, content) VALUES (test.id(1), 'Pills')$$,
    $$INSERT INTO forum.community_post_likes (post_id) VALUES (test.id(1))$$,
    $$INSERT INTO forum.reports (target_type, target_id, reason) VALUES ('post', test.id(1), 'Spam')$$,
    $$SELECT forum.change_name('Pills')$$,
    $$SELECT forum.start_goal(test.id(1))$$,
    $$SELECT forum.delete_post(test.id(2))$$,
    $$INSERT INTO tenancy.profiles (email) VALUES ('ben@example.org')$$]) AS statement;
GRANT SELECT ON test.writes TO authenticated;

BEGIN;
SELECT test.be(2);
TABLE test.writes \gexec
ROLLBACK;

UPDATE auth.users SET deleted_at = now() WHERE id = test.id(2);
SELECT test.be(2);
-- A report fails earlier, because its post cannot be read.
SELECT test.fails(statement, CASE WHEN statement ~ 'reports' THEN '23503' ELSE '42501' END) FROM test.writes;
SELECT test.equal(count(*), 0, 'rows for members')
FROM (SELECT FROM forum.community_posts UNION ALL SELECT FROM founders.social_feed_posts UNION ALL SELECT FROM founders.community_directory) AS shown;
SELECT set_config('request.jwt.claims', json_build_object('sub', test.id(2), 'app_metadata', '{"staff": ["forum"]}'::json)::text, false);
SELECT test.holds(NOT forum.is_staff() AND NOT forum.is_member(), 'a deleted account is neither staff nor a member');
