-- modules: all
-- slow
-- A member uses up the daily quota of posts, and tries to get more by deleting posts and changing
-- settings. Then lower quotas apply in four modules, and two sessions post at once.
INSERT INTO auth.users (id, email) SELECT test.id(n), 'p' || n || '@example.org' FROM generate_series(1, 3) n;
CREATE FUNCTION test.post(how_many integer) RETURNS void LANGUAGE sql AS $$
    INSERT INTO founders.social_feed_posts (author_id, post_type, content) SELECT auth.uid(), 'update', 'Hello' FROM generate_series(1, how_many)
$$;
SELECT test.be(1);
SELECT test.fails('SELECT test.post(501)', 'P0001', '500 a day.*24 hours');
SELECT test.post(499), test.post(1);
SELECT test.fails('SELECT test.post(1)', 'P0001', 'try again at \d{4}-\d\d-\d\d \d\d:\d\d UTC.*quota_posts');
SELECT test.fails('SET community_core.quota_posts = -1', '42501'), test.fails('SET community_core.quotas = off', '42501');
-- An upsert that edits adds nothing, and deleting gives nothing back.
INSERT INTO founders.social_feed_posts SELECT * FROM founders.social_feed_posts LIMIT 1 ON CONFLICT (id) DO UPDATE SET content = 'Edited';
DELETE FROM founders.social_feed_posts;
SELECT test.fails('SELECT test.post(1)', 'P0001');
SELECT test.be(2);
SELECT test.post(1);
SELECT test.be('service_role', test.id(1));
SELECT test.post(1);
RESET ROLE;
SELECT test.post(1);
SET community_core.quota_posts = -1;
SELECT test.be(1);
SELECT test.post(1);
RESET ROLE;
SET community_core.quota_posts = 3;
SET community_core.quota_groups = 1;
SET community_core.quota_invitations = 1;
SET community_core.quota_reports = 0;
UPDATE founders.quota_usage SET resets_at = now();
INSERT INTO forum.community_posts (author_id, content) VALUES (test.id(2), 'Hello');
SELECT test.be(1);
SELECT test.post(3);
SELECT test.fails('SELECT test.post(1)', 'P0001', '3 posts');
SELECT tenancy.create_organization('A', 'a'), tenancy.invite_member('a@example.org'), spaces.create_space('a', 'A');
SELECT test.fails($$SELECT tenancy.create_organization('B', 'b')$$, 'P0001', 'groups'),
       test.fails($$SELECT spaces.create_space('b', 'B')$$, 'P0001', 'groups'),
       test.fails($$SELECT tenancy.invite_member('b@example.org')$$, 'P0001', 'invitations'),
       test.fails($$INSERT INTO forum.reports (target_type, target_id, reason) SELECT 'post', id, 'Spam' FROM forum.community_posts$$, 'P0001', 'reports');

-- A second session of the member cannot use the same rest of the quota.
RESET ROLE;
CREATE EXTENSION dblink;
SELECT dblink_connect('other', format('host=%s port=%s user=%s dbname=%s', :'HOST', :'PORT', :'USER', :'DBNAME'));
SELECT dblink_exec('other', 'SET community_core.quota_posts = 3; DO $$ BEGIN PERFORM test.be(2); END $$');
SELECT pid FROM dblink('other', 'SELECT pg_backend_pid()') AS t (pid integer) \gset
SET test.other = :pid;
SET statement_timeout = '60s';
BEGIN;
SELECT test.be(2);
SELECT test.post(2);
SELECT dblink_send_query('other', 'SELECT test.post(2)');
DO $$ BEGIN WHILE pg_blocking_pids(current_setting('test.other')::integer) = '{}' LOOP END LOOP; END $$;
COMMIT;
SELECT test.fails($$SELECT FROM dblink_get_result('other') AS t (nothing text)$$, 'P0001', 'used up');
