-- Posts and the feed. Functions delete, restore and pin posts. A deleted post stays visible to its
-- author, staff and the service.

CREATE TABLE community_posts (
    id            uuid        NOT NULL DEFAULT gen_random_uuid(),
    author_id     uuid        NOT NULL DEFAULT auth.uid(),
    title         text,
    category      text,
    content       text        NOT NULL,
    is_pinned     boolean     NOT NULL DEFAULT false,
    created_at    timestamptz NOT NULL DEFAULT now(),
    updated_at    timestamptz NOT NULL DEFAULT now(),
    likes_count   integer     NOT NULL DEFAULT 0,
    replies_count integer     NOT NULL DEFAULT 0,
    deleted_at    timestamptz,
    deleted_by_author boolean NOT NULL DEFAULT false,
    CONSTRAINT community_posts_pkey PRIMARY KEY (id),
    CONSTRAINT community_posts_author_id_fkey
        FOREIGN KEY (author_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT community_posts_title_check CHECK (@private@.is_visible_text(title, 300)),
    CONSTRAINT community_posts_category_check CHECK (@private@.is_visible_text(category, 100)),
    CONSTRAINT community_posts_content_check
        CHECK (@private@.is_visible_text(content, 100000))
);
COMMENT ON TABLE community_posts IS 'Posts of the forum. Read by members.';
COMMENT ON COLUMN community_posts.content IS 'Not blank, at most 100,000 characters.';
COMMENT ON COLUMN community_posts.is_pinned IS
    'True if the post is shown at the top of the feed. Set by pin_post.';
COMMENT ON COLUMN community_posts.title IS 'May be missing; at most 300 characters.';
COMMENT ON COLUMN community_posts.category IS
    'The category by which the application groups posts; may be NULL. At most 100 characters.';
COMMENT ON COLUMN community_posts.likes_count IS 'The number of likes, maintained by a counter.';
COMMENT ON COLUMN community_posts.replies_count IS
    'Replies that are not deleted. Maintained by the counter engine.';
COMMENT ON COLUMN community_posts.deleted_at IS
    'Set by delete_post, cleared by restore_content. Meanwhile only the author, staff and service_role see the post.';
COMMENT ON COLUMN community_posts.deleted_by_author IS
    'True if the author deleted it. Authors can undo only their own deletion, for a day.';
SELECT community_core.create_value_rules('community_posts',
    '{"title": "text 300", "category": "name 100", "content": "text 100000"}', quota => 'posts');
ALTER TABLE community_posts REPLICA IDENTITY FULL;
CREATE INDEX idx_community_posts_author ON community_posts (author_id);
CREATE INDEX idx_community_posts_created ON community_posts (created_at DESC);
-- The feed scans this index backwards. The id orders posts that have the same time.
CREATE INDEX idx_community_posts_pinned ON community_posts (is_pinned, created_at, id)
    WHERE deleted_at IS NULL;
CREATE INDEX community_posts_category_idx ON community_posts (category, created_at DESC)
    WHERE category IS NOT NULL;

-- Each like and reply evaluates this policy. is_living_caller answers for an ordinary member at a third
-- of the cost of caller_id, which switches the role and starts PL/pgSQL.
CREATE POLICY community_posts_select_member ON community_posts
    FOR SELECT TO authenticated
    USING ((deleted_at IS NULL AND (SELECT community_core.is_living_caller() OR @private@.caller_id() IS NOT NULL))
           OR author_id = (SELECT @private@.caller_id()) OR (SELECT is_staff()));
CREATE POLICY community_posts_insert_own ON community_posts
    FOR INSERT TO authenticated
    WITH CHECK (author_id = (SELECT @private@.caller_id())
                OR community_core.refuse_other_person(tableoid, 'author_id'));
CREATE POLICY community_posts_update_own ON community_posts
    FOR UPDATE TO authenticated
    USING (author_id = (SELECT @private@.caller_id()) AND deleted_at IS NULL)
    WITH CHECK (author_id = (SELECT @private@.caller_id()));
SELECT community_core.protect_columns('community_posts',
    maintained => '{likes_count, replies_count, updated_at}',
    immutable => '{author_id}', server => '{created_at, deleted_by_author}',
    functions => '{"is_pinned": "pin_post(post_id)", "deleted_at": "delete_post(post_id)"}');
CREATE OR REPLACE FUNCTION author(community_posts) RETURNS SETOF member_names
LANGUAGE sql STABLE ROWS 1 AS $$
    SELECT n.* FROM @schema@.with_name(ROW($1.author_id, NULL, NULL)::@schema@.member_names) n
$$;
COMMENT ON FUNCTION author(community_posts) IS
$$Returns the name and picture of a post's author.
Arguments:
- $1: A row of `community_posts`.
Errors: None.
Example:
-- As Ben:
SELECT p.title, n.display_name FROM community_posts p, author(p) n;$$;
GRANT EXECUTE ON FUNCTION author(community_posts) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION may_read_post(post_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.community_posts p WHERE p.id = post_id);
END;
$$;
COMMENT ON FUNCTION may_read_post(uuid) IS
$$Checks whether the policies of `community_posts` show a post to the caller.
Arguments:
- post_id: The post.
Errors: None.
Example:
-- As Ben:
SELECT may_read_post(:'post');$$;
GRANT EXECUTE ON FUNCTION may_read_post(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION pin_post(post_id uuid, pinned boolean DEFAULT true) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.require_staff('pin a post');
    UPDATE @schema@.community_posts p SET is_pinned = pin_post.pinned
    WHERE p.id = pin_post.post_id AND p.is_pinned <> pin_post.pinned;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION pin_post(uuid, boolean) IS
$$Pins a post to the top of the feed, and returns whether that changed anything.
Arguments:
- post_id: The post.
- pinned: False unpins the post.
Errors:
- 42501: The caller is not staff.
Example:
-- As the service:
SELECT pin_post(:'post');$$;
GRANT EXECUTE ON FUNCTION pin_post(uuid, boolean) TO authenticated, service_role;

-- SECURITY DEFINER lets a reader fetch the next page even if the last post of the previous page has
-- since been deleted, and is hidden by the policies.
CREATE OR REPLACE FUNCTION @private@.feed_position(post_id uuid, OUT is_pinned boolean,
                                                   OUT created_at timestamptz)
LANGUAGE plpgsql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    SELECT p.is_pinned, p.created_at INTO is_pinned, created_at FROM @schema@.community_posts p WHERE p.id = post_id;
END;
$$;
COMMENT ON FUNCTION @private@.feed_position(uuid) IS
    'Internal. Returns the sort keys of a post, or NULLs. Stable. For feed.';

CREATE OR REPLACE FUNCTION @private@.visible_feed(before_pinned boolean, before_time timestamptz,
                                                  before_id uuid, page_size integer)
RETURNS SETOF community_posts
LANGUAGE plpgsql STABLE
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan SET jit = off AS $$
BEGIN
    IF NOT @schema@.is_member() THEN
        RETURN;
    ELSIF before_id IS NULL THEN
        RETURN QUERY
        SELECT p.* FROM @schema@.community_posts p
        WHERE p.deleted_at IS NULL
        ORDER BY p.is_pinned DESC, p.created_at DESC, p.id DESC LIMIT LEAST(page_size, 100);
        RETURN;
    ELSIF before_time IS NULL THEN
        RAISE EXCEPTION 'the feed cannot go on from post %, which does not exist', before_id
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Read the feed from the top.';
    END IF;
    RETURN QUERY
    SELECT p.* FROM @schema@.community_posts p
    WHERE p.deleted_at IS NULL AND (p.is_pinned, p.created_at, p.id) < (before_pinned, before_time, before_id)
    ORDER BY p.is_pinned DESC, p.created_at DESC, p.id DESC LIMIT LEAST(page_size, 100);
END;
$$;
COMMENT ON FUNCTION @private@.visible_feed(boolean, timestamptz, uuid, integer) IS
    'Internal. Reads the page after a position, with the caller''s rights. Stable. For feed.';
GRANT EXECUTE
    ON FUNCTION @private@.feed_position(uuid),
    @private@.visible_feed(boolean, timestamptz, uuid, integer)
    TO authenticated, service_role;

-- The body is parsed when the function is created, because callers cannot name a private function.
-- It returns each row as one value, so that it survives an added column.
CREATE OR REPLACE FUNCTION feed(before_id uuid DEFAULT NULL, page_size integer DEFAULT 50)
RETURNS SETOF community_posts
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp
BEGIN ATOMIC
    SELECT @private@.visible_feed(previous.is_pinned, previous.created_at, feed.before_id, feed.page_size)
    FROM @private@.feed_position(feed.before_id) AS previous;
END;
COMMENT ON FUNCTION feed(uuid, integer) IS
$$Returns a page of the feed: the pinned posts, then the others, newest first.

Posts of the same moment are ordered by id. A guest gets no rows.
Arguments:
- before_id: The last post of the previous page. NULL means the first page. It may have been deleted with `delete_post` since.
- page_size: The most rows to return, up to 100.
Errors:
- 2201W: `page_size` is negative.
- 22023: `before_id` is not a post.
Example:
-- As Ben:
SELECT title, replies_count FROM feed(page_size => 20);$$;
GRANT EXECUTE ON FUNCTION feed(uuid, integer) TO authenticated, service_role;
