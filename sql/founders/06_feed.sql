-- The feed: posts, reactions and comments, with counters that equal a recount.

CREATE TABLE social_feed_posts (
    id             uuid        NOT NULL DEFAULT gen_random_uuid(),
    author_id      uuid        NOT NULL DEFAULT auth.uid(),
    post_type      text        NOT NULL DEFAULT 'milestone',
    title          text        NOT NULL DEFAULT '',
    content        text        NOT NULL,
    milestone_id   @type_of:milestones.id:uuid@,
    metadata       jsonb       DEFAULT '{}',
    reaction_count integer     NOT NULL DEFAULT 0,
    comment_count  integer     NOT NULL DEFAULT 0,
    view_count     integer     NOT NULL DEFAULT 0,
    is_public      boolean     NOT NULL DEFAULT true,
    created_at     timestamptz NOT NULL DEFAULT now(),
    updated_at     timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT social_feed_posts_pkey PRIMARY KEY (id),
    CONSTRAINT social_feed_posts_author_id_fkey
        FOREIGN KEY (author_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT social_feed_posts_milestone_id_fkey
        FOREIGN KEY (milestone_id) REFERENCES milestones (id) ON DELETE SET NULL,
    CONSTRAINT social_feed_posts_post_type_check
        CHECK (post_type IN ('milestone', 'achievement', 'update', 'shoutout')),
    CONSTRAINT social_feed_posts_title_check CHECK (char_length(title) <= 300),
    CONSTRAINT social_feed_posts_content_check
        CHECK (@private@.is_visible_text(content, 100000)),
    CONSTRAINT social_feed_posts_view_count_check CHECK (view_count >= 0)
);
COMMENT ON TABLE social_feed_posts IS
    'Posts of the feed. If is_public is false, other members cannot read the post.';
COMMENT ON COLUMN social_feed_posts.title IS 'At most 300 characters; may be empty.';
COMMENT ON COLUMN social_feed_posts.content IS 'Not blank, at most 100,000 characters.';
COMMENT ON COLUMN social_feed_posts.reaction_count IS
    'The number of reactions, maintained by a counter.';
COMMENT ON COLUMN social_feed_posts.comment_count IS
    'The number of comments, maintained by a counter.';
COMMENT ON COLUMN social_feed_posts.view_count IS 'Written by the service role.';
SELECT community_core.create_value_rules('social_feed_posts',
    '{"title": "text 300", "content": "text 100000", "metadata": "json"}', quota => 'posts');
ALTER TABLE social_feed_posts REPLICA IDENTITY FULL;
CREATE INDEX social_feed_posts_author_id_created_at_idx
    ON social_feed_posts (author_id, created_at DESC);
CREATE INDEX social_feed_posts_created_at_idx ON social_feed_posts (created_at DESC);
CREATE INDEX social_feed_posts_milestone_id_idx ON social_feed_posts (milestone_id);

CREATE POLICY social_feed_posts_select_authenticated ON social_feed_posts
    FOR SELECT TO authenticated
    USING (author_id = (SELECT @private@.caller_id())
           OR (is_public AND (SELECT @private@.caller_id()) IS NOT NULL
               AND author_id <> ALL (ARRAY(SELECT blocked_members()))
               AND community_core.memoized('shows_posts(uuid)', author_id)));
CREATE POLICY social_feed_posts_insert_own ON social_feed_posts
    FOR INSERT TO authenticated
    WITH CHECK (author_id = (SELECT @private@.caller_id())
                OR community_core.refuse_other_person(tableoid, 'author_id'));
CREATE POLICY social_feed_posts_update_own ON social_feed_posts
    FOR UPDATE TO authenticated
    USING (author_id = (SELECT @private@.caller_id())) WITH CHECK (author_id = (SELECT @private@.caller_id()));
CREATE POLICY social_feed_posts_delete_own ON social_feed_posts
    FOR DELETE TO authenticated USING (author_id = (SELECT @private@.caller_id()));
SELECT community_core.protect_columns('social_feed_posts',
    maintained => '{reaction_count, comment_count, updated_at}',
    immutable => '{author_id}', server => '{view_count, created_at}');
CREATE OR REPLACE TRIGGER social_feed_posts_create_profile
    AFTER INSERT ON social_feed_posts FOR EACH ROW EXECUTE FUNCTION create_profile('author_id');
CREATE OR REPLACE FUNCTION author(social_feed_posts) RETURNS SETOF member_names
LANGUAGE plpgsql STABLE ROWS 1 SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT n.* FROM @schema@.member_names n WHERE n.user_id = $1.author_id
      AND (EXISTS (SELECT FROM @schema@.social_feed_posts t WHERE t.id = $1.id AND t.* *= $1)
           OR @private@.is_known_to_caller($1.author_id));
END;
$$;
COMMENT ON FUNCTION author(social_feed_posts) IS
$$Returns the name and picture of a post's author.
Arguments:
- $1: A row of `social_feed_posts`.
Errors: None.
Example:
-- As Ben:
SELECT p.title, n.display_name FROM social_feed_posts p, author(p) n;$$;
GRANT EXECUTE ON FUNCTION author(social_feed_posts) TO authenticated, service_role;

CREATE TABLE social_feed_reactions (
    id            uuid        NOT NULL DEFAULT gen_random_uuid(),
    post_id       uuid        NOT NULL,
    user_id       uuid        NOT NULL DEFAULT auth.uid(),
    reaction_type text        NOT NULL DEFAULT 'encourage',
    created_at    timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT social_feed_reactions_pkey PRIMARY KEY (id),
    CONSTRAINT social_feed_reactions_post_id_user_id_reaction_type_key
        UNIQUE (post_id, user_id, reaction_type),
    CONSTRAINT social_feed_reactions_post_id_fkey
        FOREIGN KEY (post_id) REFERENCES social_feed_posts (id) ON DELETE CASCADE,
    CONSTRAINT social_feed_reactions_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT social_feed_reactions_reaction_type_check
        CHECK (reaction_type IN ('encourage', 'celebrate', 'insightful'))
);
COMMENT ON TABLE social_feed_reactions IS
    'Reactions to posts, at most one of each kind per person. People who see the post see them.';
SELECT community_core.create_value_rules('social_feed_reactions');
-- Realtime matches a subscriber's filter on post_id against the replica identity of a deleted row.
ALTER TABLE social_feed_reactions REPLICA IDENTITY FULL;
CREATE INDEX social_feed_reactions_user_id_idx ON social_feed_reactions (user_id);

-- may_read_post obeys the policies of social_feed_posts. People who cannot see a post neither see
-- nor add reactions and comments, but can always remove their own.
CREATE POLICY social_feed_reactions_select_authenticated ON social_feed_reactions
    FOR SELECT TO authenticated
    USING (user_id = (SELECT @private@.caller_id())
           OR (user_id <> ALL (ARRAY(SELECT blocked_members()))
               AND community_core.memoized('may_read_post(uuid)', post_id)));
CREATE POLICY social_feed_reactions_insert_own ON social_feed_reactions
    FOR INSERT TO authenticated
    WITH CHECK ((user_id = (SELECT @private@.caller_id())
                 OR community_core.refuse_other_person(tableoid, 'user_id'))
                AND (may_read_post(post_id)
                     OR community_core.refuse(tableoid,
                         format('there is no post %s that you can read', post_id),
                         'It may have been deleted.')));
-- No column of a reaction can change. This policy exists so that an upsert of an existing reaction
-- succeeds.
CREATE POLICY social_feed_reactions_update_own ON social_feed_reactions
    FOR UPDATE TO authenticated
    USING (user_id = (SELECT @private@.caller_id())) WITH CHECK (user_id = (SELECT @private@.caller_id()));
CREATE POLICY social_feed_reactions_delete_own ON social_feed_reactions
    FOR DELETE TO authenticated USING (user_id = (SELECT @private@.caller_id()));
SELECT community_core.protect_columns('social_feed_reactions',
    immutable => '{post_id, user_id, reaction_type}', server => '{created_at}');
CREATE OR REPLACE FUNCTION member(social_feed_reactions) RETURNS SETOF member_names
LANGUAGE plpgsql STABLE ROWS 1 SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT n.* FROM @schema@.member_names n WHERE n.user_id = $1.user_id
      AND (EXISTS (SELECT FROM @schema@.social_feed_reactions t WHERE t.id = $1.id AND t.* *= $1)
           OR @private@.is_known_to_caller($1.user_id));
END;
$$;
COMMENT ON FUNCTION member(social_feed_reactions) IS
$$Returns the name and picture of the member who reacted.
Arguments:
- $1: A row of `social_feed_reactions`.
Errors: None.
Example:
-- As Ada:
SELECT r.reaction_type, n.display_name FROM social_feed_reactions r, member(r) n;$$;
GRANT EXECUTE ON FUNCTION member(social_feed_reactions) TO authenticated, service_role;

CREATE TABLE social_feed_comments (
    id                uuid        NOT NULL DEFAULT gen_random_uuid(),
    post_id           uuid        NOT NULL,
    author_id         uuid        NOT NULL DEFAULT auth.uid(),
    content           text        NOT NULL,
    parent_comment_id uuid,
    created_at        timestamptz NOT NULL DEFAULT now(),
    updated_at        timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT social_feed_comments_pkey PRIMARY KEY (id),
    CONSTRAINT social_feed_comments_post_id_fkey
        FOREIGN KEY (post_id) REFERENCES social_feed_posts (id) ON DELETE CASCADE,
    CONSTRAINT social_feed_comments_author_id_fkey
        FOREIGN KEY (author_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT social_feed_comments_id_post_id_key UNIQUE (id, post_id),
    -- The key includes post_id, so that a reply belongs to the same post as its parent comment.
    CONSTRAINT social_feed_comments_parent_comment_id_fkey
        FOREIGN KEY (parent_comment_id, post_id) REFERENCES social_feed_comments (id, post_id)
        ON DELETE CASCADE,
    CONSTRAINT social_feed_comments_content_check
        CHECK (@private@.is_visible_text(content, 10000))
);
COMMENT ON TABLE social_feed_comments IS
    'Comments on posts and answers to comments. Seen by those who see the post.';
COMMENT ON COLUMN social_feed_comments.content IS 'Not blank, at most 10,000 characters.';
COMMENT ON COLUMN social_feed_comments.parent_comment_id IS
    'The comment to which this one replies; NULL for a top-level comment.';
SELECT community_core.create_value_rules('social_feed_comments', '{"content": "text 10000"}',
    quota => 'replies');
ALTER TABLE social_feed_comments REPLICA IDENTITY FULL;
CREATE INDEX social_feed_comments_post_id_created_at_idx
    ON social_feed_comments (post_id, created_at DESC);
CREATE INDEX social_feed_comments_author_id_idx ON social_feed_comments (author_id);
CREATE INDEX social_feed_comments_parent_comment_id_idx
    ON social_feed_comments (parent_comment_id, post_id);

CREATE POLICY social_feed_comments_select_authenticated ON social_feed_comments
    FOR SELECT TO authenticated
    USING (author_id = (SELECT @private@.caller_id())
           OR CASE WHEN author_id <> ALL (ARRAY(SELECT blocked_members()))
                   THEN community_core.memoized('may_read_post(uuid)', post_id)
                   ELSE community_core.memoized('is_own_post(uuid)', post_id) END);
CREATE POLICY social_feed_comments_insert_own ON social_feed_comments
    FOR INSERT TO authenticated
    WITH CHECK ((author_id = (SELECT @private@.caller_id())
                 OR community_core.refuse_other_person(tableoid, 'author_id'))
                AND (may_read_post(post_id)
                     OR community_core.refuse(tableoid,
                         format('there is no post %s that you can read', post_id),
                         'It may have been deleted.')));
CREATE POLICY social_feed_comments_update_own ON social_feed_comments
    FOR UPDATE TO authenticated
    USING (author_id = (SELECT @private@.caller_id())) WITH CHECK (author_id = (SELECT @private@.caller_id()));
-- Members can delete their own comments, and other people's comments on their own posts.
CREATE POLICY social_feed_comments_delete_own ON social_feed_comments
    FOR DELETE TO authenticated
    USING (author_id = (SELECT @private@.caller_id())
           OR (SELECT p.author_id FROM social_feed_posts p
               WHERE p.id = post_id) = (SELECT @private@.caller_id()));
SELECT community_core.protect_columns('social_feed_comments', maintained => '{updated_at}',
    immutable => '{post_id, author_id, parent_comment_id}', server => '{created_at}');
CREATE OR REPLACE TRIGGER social_feed_comments_create_profile
    AFTER INSERT ON social_feed_comments FOR EACH ROW EXECUTE FUNCTION create_profile('author_id');
CREATE OR REPLACE FUNCTION author(social_feed_comments) RETURNS SETOF member_names
LANGUAGE plpgsql STABLE ROWS 1 SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT n.* FROM @schema@.member_names n WHERE n.user_id = $1.author_id
      AND (EXISTS (SELECT FROM @schema@.social_feed_comments t WHERE t.id = $1.id AND t.* *= $1)
           OR @private@.is_known_to_caller($1.author_id));
END;
$$;
COMMENT ON FUNCTION author(social_feed_comments) IS
$$Returns the name and picture of a comment's author.
Arguments:
- $1: A row of `social_feed_comments`.
Errors: None.
Example:
-- As Ada:
SELECT c.content, n.display_name FROM social_feed_comments c, author(c) n;$$;
GRANT EXECUTE ON FUNCTION author(social_feed_comments) TO authenticated, service_role;

CREATE OR REPLACE TRIGGER social_feed_comments_refuse_blocked
    BEFORE INSERT ON social_feed_comments FOR EACH ROW WHEN (auth.uid() IS NOT NULL)
    EXECUTE FUNCTION refuse_blocked_answer();
CREATE OR REPLACE TRIGGER social_feed_comments_refuse_blocked_edit
    BEFORE UPDATE ON social_feed_comments
    FOR EACH ROW WHEN (NEW.content <> OLD.content) EXECUTE FUNCTION refuse_blocked_answer();
CREATE OR REPLACE TRIGGER social_feed_reactions_refuse_blocked
    BEFORE INSERT ON social_feed_reactions FOR EACH ROW WHEN (auth.uid() IS NOT NULL)
    EXECUTE FUNCTION refuse_blocked_answer();

SELECT community_core.create_rollup('social_feed_posts', 'reaction_count', 'count(*)', 'social_feed_reactions',
    child_key => '{post_id}', parent_key => '{id}');
SELECT community_core.create_rollup('social_feed_posts', 'comment_count', 'count(*)', 'social_feed_comments',
    child_key => '{post_id}', parent_key => '{id}');

-- Supabase Realtime reports deleted rows, but not a row that the subscriber may no longer read. So
-- clients learn from this table that a post has become private.
CREATE TABLE removed_content (
    target_id   uuid        NOT NULL,
    target_type text        NOT NULL DEFAULT 'post',
    removed_at  timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT removed_content_pkey PRIMARY KEY (target_id),
    CONSTRAINT removed_content_target_type_check CHECK (target_type = 'post')
);
COMMENT ON TABLE removed_content IS
    'Posts that became private within the last day, so that clients can remove them from open pages. Read by members, written by a trigger.';
CREATE INDEX removed_content_removed_at_idx ON removed_content (removed_at);
CREATE POLICY removed_content_select_authenticated ON removed_content
    FOR SELECT TO authenticated USING ((SELECT @private@.caller_id()) IS NOT NULL);

CREATE OR REPLACE FUNCTION announce_removal() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- Old ones go on the way, except those that another transaction is removing.
    DELETE FROM @schema@.removed_content c WHERE c.target_id = ANY (ARRAY(
        SELECT o.target_id FROM @schema@.removed_content o
        WHERE o.removed_at < pg_catalog.now() - interval '1 day' LIMIT 100 FOR UPDATE SKIP LOCKED));
    IF NEW.is_public THEN
        DELETE FROM @schema@.removed_content c WHERE c.target_id = NEW.id;
    ELSE
        INSERT INTO @schema@.removed_content (target_id) VALUES (NEW.id)
        ON CONFLICT (target_id) DO UPDATE SET removed_at = excluded.removed_at;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION announce_removal() IS
    'Trigger: removed_content names the posts that became private.';
CREATE OR REPLACE TRIGGER social_feed_posts_announce_removal
    AFTER UPDATE OF is_public ON social_feed_posts
    FOR EACH ROW WHEN (OLD.is_public <> NEW.is_public) EXECUTE FUNCTION announce_removal();
SELECT community_core.publish_realtime('social_feed_posts', 'social_feed_reactions',
    'social_feed_comments', 'removed_content');
