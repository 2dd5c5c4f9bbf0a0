-- Likes and replies of posts, and their counters. People who cannot see a post can neither see nor
-- write its likes and replies, because may_read_post and the subqueries obey the policies of posts.

CREATE TABLE community_post_likes (
    id         uuid        NOT NULL DEFAULT gen_random_uuid(),
    post_id    uuid        NOT NULL,
    user_id    uuid        NOT NULL DEFAULT auth.uid(),
    created_at timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT community_post_likes_pkey PRIMARY KEY (id),
    CONSTRAINT community_post_likes_post_id_user_id_key UNIQUE (post_id, user_id),
    CONSTRAINT community_post_likes_post_id_fkey
        FOREIGN KEY (post_id) REFERENCES community_posts (id) ON DELETE CASCADE,
    CONSTRAINT community_post_likes_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE
);
COMMENT ON TABLE community_post_likes IS
    'Likes of posts, one per person and post. People who see the post see them.';
ALTER TABLE community_post_likes REPLICA IDENTITY FULL;
CREATE INDEX idx_post_likes_user ON community_post_likes (user_id);

CREATE POLICY community_post_likes_select_member ON community_post_likes
    FOR SELECT TO authenticated
    USING (user_id = (SELECT @private@.caller_id())
           OR community_core.memoized('may_read_post(uuid)', post_id));
-- A deleted account reads no post, so a like need not look the account up again with caller_id.
CREATE POLICY community_post_likes_insert_own ON community_post_likes
    FOR INSERT TO authenticated
    WITH CHECK ((user_id = (SELECT auth.uid()) AND NOT (SELECT community_core.is_anonymous_guest())
                 OR community_core.refuse_other_person(tableoid, 'user_id'))
                AND (EXISTS (SELECT FROM community_posts p
                             WHERE p.id = post_id AND p.deleted_at IS NULL)
                     OR community_core.refuse(tableoid,
                         format('there is no post %s that you can read', post_id),
                         'It may have been deleted.')));
CREATE POLICY community_post_likes_delete_own ON community_post_likes
    FOR DELETE TO authenticated USING (user_id = (SELECT @private@.caller_id()));
-- No column of a like can change. This policy exists so that an upsert of an existing like
-- succeeds.
CREATE POLICY community_post_likes_update_own ON community_post_likes
    FOR UPDATE TO authenticated
    USING (user_id = (SELECT @private@.caller_id())) WITH CHECK (user_id = (SELECT @private@.caller_id()));
SELECT community_core.protect_columns('community_post_likes', immutable => '{post_id, user_id}',
    server => '{created_at}');

CREATE TABLE community_post_replies (
    id         uuid        NOT NULL DEFAULT gen_random_uuid(),
    post_id    uuid        NOT NULL,
    author_id  uuid        NOT NULL DEFAULT auth.uid(),
    content    text        NOT NULL,
    created_at timestamptz NOT NULL DEFAULT now(),
    updated_at timestamptz NOT NULL DEFAULT now(),
    deleted_at timestamptz,
    deleted_by_author boolean NOT NULL DEFAULT false,
    CONSTRAINT community_post_replies_pkey PRIMARY KEY (id),
    CONSTRAINT community_post_replies_post_id_fkey
        FOREIGN KEY (post_id) REFERENCES community_posts (id) ON DELETE CASCADE,
    CONSTRAINT community_post_replies_author_id_fkey
        FOREIGN KEY (author_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT community_post_replies_content_check
        CHECK (@private@.is_visible_text(content, 10000))
);
COMMENT ON TABLE community_post_replies IS 'Replies to posts. Seen by those who see the post.';
COMMENT ON COLUMN community_post_replies.content IS 'Not blank, at most 10,000 characters.';
COMMENT ON COLUMN community_post_replies.deleted_at IS
    'Set by delete_reply, cleared by restore_content. Meanwhile only the author, staff and service_role see the reply.';
COMMENT ON COLUMN community_post_replies.deleted_by_author IS
    'True if the author deleted the reply. Authors can undo only their own deletion, for a day.';
SELECT community_core.create_value_rules('community_post_replies', '{"content": "text 10000"}',
    quota => 'replies');
ALTER TABLE community_post_replies REPLICA IDENTITY FULL;
CREATE INDEX idx_post_replies_post ON community_post_replies (post_id);
CREATE INDEX community_post_replies_thread_idx ON community_post_replies (post_id, created_at);
CREATE INDEX idx_post_replies_author ON community_post_replies (author_id);
CREATE INDEX idx_post_replies_created ON community_post_replies (created_at);

CREATE POLICY community_post_replies_select_member ON community_post_replies
    FOR SELECT TO authenticated
    USING (author_id = (SELECT @private@.caller_id())
           OR (deleted_at IS NULL AND community_core.memoized('may_read_post(uuid)', post_id))
           OR (SELECT is_staff()));
-- A deleted account reads no post, so a reply need not look the account up again with caller_id.
CREATE POLICY community_post_replies_insert_own ON community_post_replies
    FOR INSERT TO authenticated
    WITH CHECK ((author_id = (SELECT auth.uid()) AND NOT (SELECT community_core.is_anonymous_guest())
                 OR community_core.refuse_other_person(tableoid, 'author_id'))
                AND (EXISTS (SELECT FROM community_posts p
                             WHERE p.id = post_id AND p.deleted_at IS NULL)
                     OR community_core.refuse(tableoid,
                         format('there is no post %s that you can read', post_id),
                         'It may have been deleted.')));
CREATE POLICY community_post_replies_update_own ON community_post_replies
    FOR UPDATE TO authenticated
    USING (author_id = (SELECT @private@.caller_id()) AND deleted_at IS NULL)
    WITH CHECK (author_id = (SELECT @private@.caller_id()));
SELECT community_core.protect_columns('community_post_replies', maintained => '{updated_at}',
    immutable => '{post_id, author_id}', server => '{created_at, deleted_by_author}',
    functions => '{"deleted_at": "delete_reply(reply_id)"}');
CREATE OR REPLACE FUNCTION author(community_post_replies) RETURNS SETOF member_names
LANGUAGE sql STABLE ROWS 1 AS $$
    SELECT n.* FROM @schema@.with_name(ROW($1.author_id, NULL, NULL)::@schema@.member_names) n
$$;
COMMENT ON FUNCTION author(community_post_replies) IS
$$Returns the name and picture of a reply's author.
Arguments:
- $1: A row of `community_post_replies`.
Errors: None.
Example:
-- As Ada:
SELECT r.content, n.display_name FROM community_post_replies r, author(r) n;$$;
GRANT EXECUTE ON FUNCTION author(community_post_replies) TO authenticated, service_role;
-- For search.
CREATE INDEX community_post_replies_content_idx ON community_post_replies
    USING gin (community_core.search_vector('english', NULL, content));

SELECT community_core.create_rollup('community_posts', 'likes_count', 'count(*)', 'community_post_likes',
    child_key => '{post_id}', parent_key => '{id}');
SELECT community_core.create_rollup('community_posts', 'replies_count', 'count(*)', 'community_post_replies',
    child_key => '{post_id}', parent_key => '{id}', filter => 'deleted_at IS NULL');

-- A missing post and another person's post raise the same error, so that the error does not reveal
-- whether a deleted post exists.
CREATE OR REPLACE FUNCTION delete_post(post_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    deleted timestamptz;
BEGIN
    SELECT p.deleted_at INTO deleted FROM @schema@.community_posts p
    WHERE p.id = delete_post.post_id AND (p.author_id = @private@.caller_id() OR @schema@.is_staff()) FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no post % that you may delete', delete_post.post_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'A post is deleted by its author or by staff.';
    END IF;
    -- If staff deletes what the author has deleted, the author cannot restore it any more.
    UPDATE @schema@.community_posts p
    SET deleted_at = coalesce(deleted, now()), deleted_by_author = p.author_id IS NOT DISTINCT FROM @private@.caller_id()
    WHERE p.id = delete_post.post_id AND (deleted IS NULL OR (p.deleted_by_author AND p.author_id IS DISTINCT FROM @private@.caller_id()));
    RETURN deleted IS NULL;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION delete_post(uuid) IS
$$Hides a post from everybody but its author and staff, and returns false if it was already deleted.
Arguments:
- post_id: The post.
Errors:
- 42501: The post does not exist, or the caller is neither its author nor staff.
Example:
-- As Ada:
SELECT delete_post(:'post');$$;

CREATE OR REPLACE FUNCTION delete_reply(reply_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    deleted timestamptz;
BEGIN
    SELECT r.deleted_at INTO deleted FROM @schema@.community_post_replies r
    WHERE r.id = reply_id AND (r.author_id = @private@.caller_id() OR @schema@.is_staff()) FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no reply % that you may delete', reply_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'A reply is deleted by its author or by staff.';
    END IF;
    -- As in delete_post.
    UPDATE @schema@.community_post_replies r
    SET deleted_at = coalesce(deleted, now()), deleted_by_author = r.author_id IS NOT DISTINCT FROM @private@.caller_id()
    WHERE r.id = reply_id AND (deleted IS NULL OR (r.deleted_by_author AND r.author_id IS DISTINCT FROM @private@.caller_id()));
    RETURN deleted IS NULL;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION delete_reply(uuid) IS
$$Hides a reply from everybody but its author and staff, and returns false if it was already deleted.

The reply no longer counts in `replies_count`.
Arguments:
- reply_id: The reply.
Errors:
- 42501: The reply does not exist, or the caller is neither its author nor staff.
Example:
-- As Ben:
SELECT delete_reply(:'reply');$$;

CREATE OR REPLACE FUNCTION restore_content(target_type text, target_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    staff    CONSTANT boolean := @schema@.is_staff();
    restored uuid;
BEGIN
    CASE target_type
        WHEN 'post' THEN
            UPDATE @schema@.community_posts p SET deleted_at = NULL, deleted_by_author = false
            WHERE p.id = target_id AND p.deleted_at IS NOT NULL
              AND (staff OR (p.author_id = @private@.caller_id() AND p.deleted_by_author AND p.deleted_at > now() - interval '1 day'))
            RETURNING p.id INTO restored;
        WHEN 'reply' THEN
            UPDATE @schema@.community_post_replies r SET deleted_at = NULL, deleted_by_author = false
            WHERE r.id = target_id AND r.deleted_at IS NOT NULL
              AND (staff OR (r.author_id = @private@.caller_id() AND r.deleted_by_author AND r.deleted_at > now() - interval '1 day'))
            RETURNING r.id INTO restored;
        WHEN 'resource' THEN
            UPDATE @schema@.community_resources r SET deleted_at = NULL
            WHERE r.id = target_id AND r.deleted_at IS NOT NULL AND staff RETURNING r.id INTO restored;
        ELSE
            RAISE EXCEPTION 'there is no content of type "%"', target_type
                USING ERRCODE = 'invalid_parameter_value', HINT = 'The types are post, reply and resource.';
    END CASE;
    IF restored IS NULL AND NOT staff THEN
        RAISE EXCEPTION 'there is no deleted % % that you may restore', target_type, target_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Authors restore what they deleted within a day, staff anything.';
    END IF;
    RETURN restored IS NOT NULL;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION restore_content(text, uuid) IS
$$Restores a deleted post, reply or resource.

Staff can restore any content. An author can undo the author's own deletion for a day.
Arguments:
- target_type: `post`, `reply` or `resource`.
- target_id: The id of that content.
Returns: True if the content was restored. Staff get false if there is no such deleted content.
Errors:
- 22023: `target_type` has another value.
- 42501: The caller is not staff, and may not restore this content.
Example:
-- As Ada:
SELECT delete_post(:'post');
SELECT restore_content('post', :'post');$$;
GRANT EXECUTE ON FUNCTION delete_post(uuid), delete_reply(uuid), restore_content(text, uuid)
    TO authenticated, service_role;

-- Supabase Realtime sends a change only to subscribers who may read the changed row, which excludes
-- a soft-deleted post. So clients learn of deletions from this table.
CREATE TABLE removed_content (
    target_id   uuid        NOT NULL,
    target_type text        NOT NULL,
    removed_at  timestamptz NOT NULL DEFAULT now(),
    -- The key includes the type, because a client can give a reply the same id as a post.
    CONSTRAINT removed_content_pkey PRIMARY KEY (target_id, target_type),
    CONSTRAINT removed_content_target_type_check CHECK (target_type IN ('post', 'reply'))
);
COMMENT ON TABLE removed_content IS
    'Posts and replies that were deleted within the last day, so that clients can remove them from open pages. Read by members, written by triggers.';
CREATE INDEX removed_content_removed_at_idx ON removed_content (removed_at);
CREATE POLICY removed_content_select_member ON removed_content
    FOR SELECT TO authenticated USING ((SELECT @private@.caller_id()) IS NOT NULL);

CREATE OR REPLACE FUNCTION announce_removal() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- Old ones go on the way, except those that another transaction is removing.
    DELETE FROM @schema@.removed_content c WHERE c.target_id = ANY (ARRAY(
        SELECT o.target_id FROM @schema@.removed_content o
        WHERE o.removed_at < pg_catalog.now() - interval '1 day' LIMIT 100 FOR UPDATE SKIP LOCKED));
    IF NEW.deleted_at IS NULL THEN
        DELETE FROM @schema@.removed_content c WHERE c.target_id = NEW.id AND c.target_type = TG_ARGV[0];
    ELSE
        INSERT INTO @schema@.removed_content (target_id, target_type) VALUES (NEW.id, TG_ARGV[0])
        ON CONFLICT (target_id, target_type) DO UPDATE SET removed_at = excluded.removed_at;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION announce_removal() IS
    'Trigger: adds deleted content to removed_content, and removes restored content.';
CREATE OR REPLACE TRIGGER community_posts_announce_removal
    AFTER UPDATE OF deleted_at ON community_posts
    FOR EACH ROW WHEN (OLD.deleted_at IS DISTINCT FROM NEW.deleted_at)
    EXECUTE FUNCTION announce_removal('post');
CREATE OR REPLACE TRIGGER community_post_replies_announce_removal
    AFTER UPDATE OF deleted_at ON community_post_replies
    FOR EACH ROW WHEN (OLD.deleted_at IS DISTINCT FROM NEW.deleted_at)
    EXECUTE FUNCTION announce_removal('reply');
SELECT community_core.publish_realtime('community_posts', 'community_post_likes',
    'community_post_replies', 'removed_content');
