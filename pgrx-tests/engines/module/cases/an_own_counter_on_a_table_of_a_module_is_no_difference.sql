-- modules: forum
-- slow
CREATE TABLE bookmarks (post_id uuid REFERENCES forum.community_posts);
ALTER TABLE forum.community_posts ADD bookmarks int NOT NULL DEFAULT 0, ADD questions int NOT NULL DEFAULT 0;
SELECT community_core.create_counter('bookmarks', 'post_id', 'forum.community_posts', 'bookmarks');
SELECT community_core.create_counter('forum.community_post_replies', 'post_id', 'forum.community_posts', 'questions',
                                     filter => $$content LIKE '%?'$$);
SELECT test.equal(count(*), 0) FROM community_core.verify_module('forum');

-- So a repair has nothing to do, and waits for no sign-up.
BEGIN;
LOCK TABLE auth.users IN ROW EXCLUSIVE MODE;
\set repaired `psql -qXAt -c "SET lock_timeout = '1s'" -c "SELECT community_core.install_module('forum')" 2>&1`
SELECT test.equal(:'repaired', 'forum');
COMMIT;

-- A changed or missing counter of the module is still a difference.
SELECT community_core.create_counter('forum.community_post_replies', 'post_id', 'forum.community_posts', 'replies_count');
SELECT test.equal(count(*), 5, 'the filter is gone') FROM community_core.verify_module('forum');
SELECT community_core.drop_counter('forum.community_post_likes', 'post_id', 'forum.community_posts', 'likes_count');
SELECT test.equal(count(*), 1) FROM community_core.verify_module('forum') WHERE name = 'maintain_new_parent';
SELECT community_core.install_module('forum');
SELECT test.equal(count(*), 0) FROM community_core.verify_module('forum');
SELECT test.equal(count(*), 4) FROM community_core.counters() WHERE parent = 'forum.community_posts' AND problem IS NULL;

-- A repair also takes back the owner's options.
SELECT community_core.create_rollup('forum.community_posts', 'likes_count', 'count(*)', 'forum.community_post_likes', at_commit => true);
SELECT community_core.install_module('forum');
SELECT test.equal(count(*), 0) FROM community_core.verify_module('forum');
SELECT test.equal(count(*), 0) FROM community_core.rollups() WHERE NOT protect OR at_commit;
