-- Copies a blog from the schema public into a space of the module in the schema spaces. Run it as the database's owner.
-- A repeated run adds what is new. docs/modules/spaces-operations.md has the steps.
BEGIN ISOLATION LEVEL READ COMMITTED;
-- Fails, in place of skipping rows, if a policy hides some of the blog from this role.
SET LOCAL row_security = off;

-- Part 1: your tables. Adapt these queries, and keep the names of their columns.

CREATE TEMP TABLE target ON COMMIT DROP AS
SELECT id AS space_id FROM spaces.spaces WHERE slug = 'blog';

CREATE TEMP TABLE blog_profiles ON COMMIT DROP AS
SELECT id, user_id AS account_id, display_name, avatar_url, created_at FROM public.profiles;

CREATE TEMP TABLE blog_posts ON COMMIT DROP AS
SELECT id, author_id AS profile_id, title, content AS body, coalesce(published_at, created_at) AS created_at, updated_at
FROM public.posts WHERE status = 'published' AND coalesce(published_at, created_at) <= now();

-- If your comments have no threads, select NULL::uuid AS parent_id.
CREATE TEMP TABLE blog_comments ON COMMIT DROP AS
SELECT id, post_id, parent_id, author_profile_id AS profile_id, content AS body, status = 'approved' AS is_visible, created_at, updated_at
FROM public.comments;

CREATE TEMP TABLE blog_tags ON COMMIT DROP AS
SELECT id, name, created_at FROM public.tags;

CREATE TEMP TABLE blog_post_tags ON COMMIT DROP AS
SELECT post_id, tag_id FROM public.post_tags;

-- Part 2: the copy.

-- These triggers would announce or screen old texts. comments_place would refuse a reply to a hidden comment.
-- No other session sees them switched off: writers of these tables wait for the commit.
CREATE TEMP TABLE paused_triggers ON COMMIT DROP AS
SELECT tgrelid::regclass AS relation, tgname AS name FROM pg_trigger
WHERE tgrelid = ANY ('{spaces.posts, spaces.comments, spaces.post_tags, spaces.space_members}'::regclass[]) AND tgenabled = 'O'
  AND tgname IN ('posts_tell_followers', 'posts_emit_created', 'posts_screen', 'posts_record_activity',
                 'comments_tell', 'comments_emit_created', 'comments_screen', 'comments_record_activity', 'comments_place',
                 'post_tags_tell_followers', 'space_members_emit_joined');
DO $$
BEGIN
    IF NOT EXISTS (TABLE target) THEN
        RAISE EXCEPTION 'the space for the blog does not exist' USING HINT = 'Create it, with the slug that part 1 names.';
    END IF;
    LOCK spaces.comments, spaces.post_tags, spaces.posts, spaces.space_members IN SHARE ROW EXCLUSIVE MODE;
    EXECUTE (SELECT string_agg(format('ALTER TABLE %s DISABLE TRIGGER %I', relation, name), '; ') FROM paused_triggers);
END
$$;

ANALYZE target, blog_profiles, blog_posts, blog_comments, blog_tags, blog_post_tags;
DELETE FROM blog_profiles b WHERE NOT EXISTS (SELECT FROM auth.users u WHERE u.id = b.account_id);

CREATE TEMP TABLE new_posts ON COMMIT DROP AS
SELECT b.*, a.account_id FROM blog_posts b LEFT JOIN blog_profiles a ON a.id = b.profile_id
WHERE NOT EXISTS (SELECT FROM spaces.posts p JOIN target USING (space_id) WHERE p.id = b.id);

-- A hidden comment is needed if a visible one answers it.
CREATE TEMP TABLE new_comments ON COMMIT DROP AS
WITH RECURSIVE needed AS (
    SELECT c.id, c.parent_id FROM blog_comments c JOIN blog_posts p ON p.id = c.post_id WHERE c.is_visible
    UNION
    SELECT c.id, c.parent_id FROM blog_comments c JOIN needed n ON n.parent_id = c.id)
SELECT b.*, a.account_id FROM needed JOIN blog_comments b USING (id) LEFT JOIN blog_profiles a ON a.id = b.profile_id
WHERE NOT EXISTS (SELECT FROM spaces.comments c WHERE c.id = b.id AND c.post_id = b.post_id);

CREATE TEMP TABLE new_authors ON COMMIT DROP AS
SELECT * FROM blog_profiles WHERE id IN (SELECT profile_id FROM new_posts UNION SELECT profile_id FROM new_comments);

-- In the module, a profile has the id of its account.
INSERT INTO spaces.profiles (id, display_name, avatar_url, created_at)
SELECT account_id, display_name, avatar_url, created_at FROM new_authors
ON CONFLICT (id) DO NOTHING;
UPDATE spaces.profiles p SET display_name = a.display_name, avatar_url = coalesce(p.avatar_url, a.avatar_url)
FROM new_authors a WHERE p.id = a.account_id AND p.display_name IS NULL;

-- Only members can edit their texts.
INSERT INTO spaces.space_members (space_id, profile_id, joined_at)
SELECT t.space_id, a.account_id, coalesce(a.created_at, now()) FROM new_authors a, target t
WHERE NOT EXISTS (SELECT FROM spaces.active_sanctions s
                  WHERE s.profile_id = a.account_id AND (s.type = 'site_ban' OR (s.type = 'space_ban' AND s.space_id = t.space_id)))
ON CONFLICT DO NOTHING;

INSERT INTO spaces.posts (id, space_id, author_id, title, body, created_at, updated_at)
SELECT id, space_id, account_id, title, coalesce(body, ''), created_at, coalesce(updated_at, created_at) FROM new_posts, target;

-- Names that differ only in case become one tag, with the id of the oldest.
INSERT INTO spaces.tags (id, space_id, name, created_at)
SELECT id, space_id, name, created_at FROM blog_tags, target ORDER BY created_at, id
ON CONFLICT DO NOTHING;

INSERT INTO spaces.post_tags (post_id, tag_id)
SELECT l.post_id, coalesce(same.id, namesake.id)
FROM blog_post_tags l JOIN new_posts p ON p.id = l.post_id JOIN blog_tags b ON b.id = l.tag_id
LEFT JOIN spaces.tags same ON same.id = b.id
LEFT JOIN spaces.tags namesake ON namesake.space_id = (TABLE target) AND namesake.name = community_core.clean_value('tag', b.name)
ON CONFLICT DO NOTHING;

-- Each round inserts one level of the threads.
DO $$
DECLARE
    stray uuid;
BEGIN
    LOOP
        INSERT INTO spaces.comments (id, post_id, parent_id, thread_root_id, path, author_id, body, state, created_at, updated_at)
        SELECT n.id, n.post_id, n.parent_id, coalesce(parent.thread_root_id, n.id), concat(parent.path, replace(n.id::text, '-', '')),
               n.account_id, n.body, CASE WHEN n.is_visible THEN 'published' ELSE 'deleted' END,
               n.created_at, coalesce(n.updated_at, n.created_at)
        FROM new_comments n LEFT JOIN spaces.comments parent ON parent.id = n.parent_id AND parent.post_id = n.post_id
        WHERE (n.parent_id IS NULL OR parent.id IS NOT NULL)
          AND NOT EXISTS (SELECT FROM spaces.comments c WHERE c.id = n.id AND c.post_id = n.post_id);
        EXIT WHEN NOT FOUND;
    END LOOP;
    SELECT n.id INTO stray FROM new_comments n WHERE NOT EXISTS (SELECT FROM spaces.comments c WHERE c.id = n.id);
    IF FOUND THEN
        RAISE EXCEPTION 'comment % does not lead to the start of a thread on its post', stray USING HINT = 'Correct its parent_id.';
    END IF;
    EXECUTE (SELECT string_agg(format('ALTER TABLE %s ENABLE TRIGGER %I', relation, name), '; ') FROM paused_triggers);
END
$$;

SELECT (SELECT count(*) FROM new_posts) AS new_posts, (SELECT count(*) FROM new_comments) AS new_comments;
COMMIT;
