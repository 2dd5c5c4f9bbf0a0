-- Posts with news since the last visit.

CREATE TABLE last_visits (
    user_id    uuid        NOT NULL DEFAULT auth.uid(),
    visited_at timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT last_visits_pkey PRIMARY KEY (user_id),
    CONSTRAINT last_visits_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE
);
COMMENT ON TABLE last_visits IS
    'The last visit of each member to the forum. Only the member reads and writes it.';
SELECT community_core.create_value_rules('last_visits', '{"visited_at": "finite"}');
CREATE POLICY last_visits_select_own ON last_visits
    FOR SELECT TO authenticated USING (user_id = (SELECT @private@.caller_id()));
CREATE POLICY last_visits_insert_own ON last_visits
    FOR INSERT TO authenticated
    WITH CHECK (user_id = (SELECT @private@.caller_id())
                OR community_core.refuse_other_person(tableoid, 'user_id'));
CREATE POLICY last_visits_update_own ON last_visits
    FOR UPDATE TO authenticated
    USING (user_id = (SELECT @private@.caller_id())) WITH CHECK (user_id = (SELECT @private@.caller_id()));
SELECT community_core.protect_columns('last_visits');

-- A page has at most 100 posts. So this reads the newest 100 posts, and the newest replies until they
-- belong to 100 threads. The planner optimizes a cursor for its first rows, and so uses the index.
CREATE OR REPLACE FUNCTION unread_posts(page_size integer DEFAULT 50) RETURNS SETOF community_posts
LANGUAGE plpgsql STABLE
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan SET jit = off AS $$
DECLARE
    member     CONSTANT uuid := auth.uid();
    most       CONSTANT integer := LEAST(page_size, 100);
    last_visit CONSTANT timestamptz :=
        coalesce((SELECT v.visited_at FROM @schema@.last_visits v WHERE v.user_id = member), '-infinity');
    replies CURSOR FOR
        SELECT r.post_id, r.created_at FROM @schema@.community_post_replies r
        WHERE r.created_at > last_visit AND r.author_id <> member AND r.deleted_at IS NULL
        ORDER BY r.created_at DESC, r.post_id;
    threads    uuid[] := '{}';
    replied_at timestamptz[] := '{}';
BEGIN
    FOR reply IN replies LOOP
        EXIT WHEN cardinality(threads) >= most;
        CONTINUE WHEN reply.post_id = ANY (threads);
        CONTINUE WHEN NOT EXISTS (SELECT FROM @schema@.community_posts p WHERE p.id = reply.post_id AND p.deleted_at IS NULL);
        threads := threads || reply.post_id;
        replied_at := replied_at || reply.created_at::timestamptz;
    END LOOP;

    RETURN QUERY
    WITH news AS (
        (SELECT p.id AS post_id, p.created_at FROM @schema@.community_posts p
         WHERE p.created_at > last_visit AND p.author_id <> member AND p.deleted_at IS NULL
         ORDER BY p.created_at DESC, p.id LIMIT 100)
        UNION ALL
        SELECT * FROM unnest(threads, replied_at))
    SELECT p.* FROM (SELECT n.post_id, max(n.created_at) AS at FROM news n GROUP BY n.post_id ORDER BY 2 DESC, 1) AS newest,
    LATERAL (SELECT * FROM @schema@.community_posts c WHERE c.id = newest.post_id LIMIT 1) AS p
    ORDER BY newest.at DESC, newest.post_id LIMIT most;
END;
$$;
COMMENT ON FUNCTION unread_posts(integer) IS
$$Returns the posts that others wrote or replied to since the caller's last visit, the newest activity first.
Arguments:
- page_size: The most rows to return, up to 100.
Errors:
- 2201W: `page_size` is negative.
Example:
-- As Ada:
SELECT title, replies_count FROM unread_posts();$$;

CREATE OR REPLACE FUNCTION record_visit() RETURNS timestamptz
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    result timestamptz;
BEGIN
    INSERT INTO @schema@.last_visits AS v (user_id) VALUES (@schema@.require_user())
    ON CONFLICT (user_id) DO UPDATE SET visited_at = excluded.visited_at RETURNING v.visited_at INTO result;
    RETURN result;
END;
$$;
COMMENT ON FUNCTION record_visit() IS
$$Marks all posts as read for the caller, and returns the time of the visit.
Errors:
- 42501: The caller is not signed in.
Example:
-- As Ada:
SELECT record_visit() = now() AS is_now;
SELECT count(*) AS unread FROM unread_posts();$$;
GRANT EXECUTE ON FUNCTION unread_posts(integer), record_visit() TO authenticated;
