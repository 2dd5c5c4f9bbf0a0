-- The owner is no superuser. The blog has random threads, and the space has a follower, a webhook and an automatic rule.
-- slow
SELECT current_database() || '_blogger' AS owner \gset
CREATE ROLE :"owner";
ALTER DATABASE :"DBNAME" OWNER TO :"owner";
SET community_core.modules = 'spaces';
CREATE EXTENSION community_core;
SET ROLE :"owner";
\set import ../../../../examples/blog-import/import.sql
\set times 'created_at timestamptz DEFAULT timestamptz ''2020-01-01'' + random() * interval ''99 days'', updated_at timestamptz DEFAULT ''2021-01-01'''
CREATE TABLE profiles (id uuid PRIMARY KEY, user_id uuid, display_name text, avatar_url text, :times);
CREATE TABLE posts (id uuid PRIMARY KEY, author_id uuid, title text, content text, status text, published_at timestamptz, :times);
CREATE TABLE comments (id uuid PRIMARY KEY, post_id uuid, parent_id uuid, author_profile_id uuid, content text, status text, :times);
CREATE TABLE tags (id uuid PRIMARY KEY, name text, :times);
CREATE TABLE post_tags (post_id uuid, tag_id uuid);
SELECT setseed(0.71);
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 4) AS n;
INSERT INTO profiles SELECT test.id(10 + n), test.id(nullif(n, 5)), 'Writer ' || n FROM generate_series(1, 5) AS n;
INSERT INTO posts SELECT test.id(20 + n), test.id(11 + n), 'Post ' || n, 'Gradient descent', CASE n WHEN 2 THEN 'draft' ELSE 'published' END
FROM generate_series(0, 2) AS n;
INSERT INTO comments
SELECT md5(n::text)::uuid, test.id(20 + n % 3), CASE WHEN n > 9 THEN md5((n - 3 * ceil(random() * 3))::text)::uuid END,
       test.id(11 + n % 5), 'Comment ' || n, CASE WHEN random() < 0.7 THEN 'approved' ELSE 'rejected' END
FROM generate_series(90, 1, -1) AS n;
INSERT INTO tags VALUES (test.id(30), 'Machine Learning', '2019-01-01'), (test.id(31), 'machine learning', '2019-02-01');
INSERT INTO post_tags SELECT p.id, t.id FROM posts p, tags t;
INSERT INTO spaces.spaces (id, slug, name, created_by) VALUES (test.id(9), 'blog', 'Blog', test.id(1));
INSERT INTO spaces.follows (profile_id, space_id) VALUES (test.id(1), test.id(9));
INSERT INTO spaces.webhooks (target_url, secret) VALUES ('https://example.org', repeat('s', 32));
INSERT INTO spaces.automod_rules (space_id, rule_type) VALUES (test.id(9), 'first_post');

CREATE VIEW wanted AS
SELECT t.id, t.parent_id, a.user_id, CASE WHEN a.user_id IS NOT NULL THEN a.display_name END, t.content, t.created_at, t.updated_at
FROM (SELECT id, NULL::uuid AS parent_id, author_id, content, created_at, updated_at FROM posts WHERE status = 'published'
      UNION ALL
      SELECT id, parent_id, author_profile_id, content, created_at, updated_at FROM comments
      WHERE status = 'approved' AND post_id IN (SELECT id FROM posts WHERE status = 'published')) AS t
JOIN profiles a ON a.id = t.author_id;
CREATE VIEW copied AS
SELECT t.id, t.parent_id, a.id AS user_id, a.display_name, t.body, t.created_at, t.updated_at
FROM (SELECT id, NULL::uuid AS parent_id, author_id, body, created_at, updated_at FROM spaces.posts
      UNION ALL
      SELECT id, parent_id, author_id, body, created_at, updated_at FROM spaces.comments WHERE state = 'published') AS t
LEFT JOIN spaces.profiles a ON a.id = t.author_id;
PREPARE compare AS SELECT test.equal(min(d::text), NULL) FROM ((TABLE wanted EXCEPT TABLE copied) UNION (TABLE copied EXCEPT TABLE wanted)) AS d;

\ir :import
EXECUTE compare;
SELECT test.holds(count(*) > 0, 'a hidden comment holds a thread') FROM spaces.comments WHERE state = 'deleted';
SELECT test.equal(count(*), 2) FROM spaces.search('gradient');
INSERT INTO spaces.follows (profile_id, tag_id) VALUES (test.id(2), test.id(30));
UPDATE posts SET status = 'published';
INSERT INTO comments SELECT md5(id::text)::uuid, post_id, id, test.id(12), 'Late', 'approved' FROM comments WHERE status = 'rejected';
\ir :import
EXECUTE compare;
SELECT test.equal((SELECT (id, name, post_count)::text FROM spaces.tags), (test.id(30), 'machine learning', 3)::text);
SELECT test.equal((SELECT count(*) FROM spaces.notifications) + (SELECT count(*) FROM spaces.webhook_deliveries), 0);
SELECT test.equal(count(*), 0) FROM community_core.verify_counters();
SELECT test.equal(count(*), 0) FROM pg_trigger WHERE tgenabled = 'D';

-- A repeated run takes back nothing that was done in the space.
UPDATE spaces.posts SET body = 'Edited';
DELETE FROM spaces.post_tags;
DELETE FROM auth.users WHERE id = test.id(3);
CREATE TABLE earlier AS TABLE copied;
\ir :import
SELECT test.equal(count(*), 0) FROM (TABLE copied EXCEPT TABLE earlier) AS d;
SELECT test.equal(count(*), 0) FROM spaces.post_tags;
