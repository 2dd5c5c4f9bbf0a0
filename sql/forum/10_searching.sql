-- Search in posts, replies and resources. Under row-level security, PostgreSQL uses no index for an
-- operator that is not leakproof, such as @@. So each search finds ids as the owner, and then reads
-- their rows as the caller, under all policies. The public functions have BEGIN ATOMIC bodies,
-- because callers cannot name a private function.

-- A word that is everywhere matches most posts. Ranking all of them would take seconds, hence the
-- newest alone. The plan depends on how frequent the words are, so it is made for each query.
CREATE OR REPLACE FUNCTION @private@.matching_posts(query text) RETURNS uuid[]
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    wanted    CONSTANT tsquery := community_core.search_query('english', query);
    is_former CONSTANT boolean := @private@.has_former_index('post');
BEGIN
    IF NOT @schema@.is_member() THEN
        RETURN NULL;
    END IF;
    RETURN ARRAY(
        SELECT m.id FROM (
            (SELECT p.id, p.created_at, w.words
             FROM @schema@.community_posts p JOIN @private@.search_words w ON w.kind = 'post' AND w.id = p.id
             WHERE NOT is_former AND w.words @@ wanted AND p.deleted_at IS NULL ORDER BY p.created_at DESC LIMIT 500)
            UNION ALL
            (SELECT p.id, p.created_at, w.words
             FROM @schema@.community_posts p, LATERAL (SELECT community_core.search_vector('english', p.title, p.content)) AS w (words)
             WHERE is_former AND w.words @@ wanted AND p.deleted_at IS NULL ORDER BY p.created_at DESC LIMIT 500)) AS m
        ORDER BY ts_rank(m.words, wanted) DESC, m.created_at DESC, m.id DESC);
END;
$$;
COMMENT ON FUNCTION @private@.matching_posts(text) IS
    'Internal. Returns the ids of the newest 500 posts with the words, best first, or NULL for a guest. Stable.';

-- LIMIT 1 keeps each read a lookup by key, so the reads end when the page is full.
CREATE OR REPLACE FUNCTION @private@.visible_posts(ids uuid[], page_size integer)
RETURNS SETOF community_posts
LANGUAGE plpgsql STABLE ROWS 20
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    IF ids IS NOT NULL THEN
        RETURN QUERY
        SELECT p.* FROM unnest(ids) WITH ORDINALITY AS m (id, rank),
        LATERAL (SELECT * FROM @schema@.community_posts c WHERE c.id = m.id LIMIT 1) AS p
        ORDER BY m.rank LIMIT LEAST(page_size, 100);
    END IF;
END;
$$;
COMMENT ON FUNCTION @private@.visible_posts(uuid[], integer) IS
    'Internal. Returns the first of these posts that the caller can read. Stable.';
GRANT EXECUTE ON FUNCTION @private@.matching_posts(text), @private@.visible_posts(uuid[], integer)
    TO anon, authenticated, service_role;

CREATE OR REPLACE FUNCTION search_posts(query text, page_size integer DEFAULT 20)
RETURNS SETOF community_posts
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp
BEGIN ATOMIC
    SELECT @private@.visible_posts(ids, search_posts.page_size) FROM @private@.matching_posts(search_posts.query) AS ids;
END;
COMMENT ON FUNCTION search_posts(text, integer) IS
$$Finds the posts that match a query, best first.

If more than 500 posts match, only the newest 500 are ranked. A guest gets no rows.
Arguments:
- query: The words to find, with `"a phrase"`, `or` and `-without`. Only the first 500 characters count. NULL finds nothing.
- page_size: The most rows to return, up to 100.
Errors:
- 2201W: `page_size` is negative.
Example:
-- As Ben:
SELECT title FROM search_posts('cold email -newsletter');$$;
GRANT EXECUTE ON FUNCTION search_posts(text, integer) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION @private@.matching_resources(query text) RETURNS uuid[]
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    wanted    CONSTANT tsquery := community_core.search_query('english', query);
    is_former CONSTANT boolean := @private@.has_former_index('resource');
BEGIN
    RETURN ARRAY(
        SELECT c.id
        FROM (SELECT w.id, w.words FROM @private@.search_words w WHERE NOT is_former AND w.kind = 'resource'
              UNION ALL
              SELECT r.id, community_core.search_vector('english', r.title, r.description) FROM @schema@.community_resources r WHERE is_former) AS m
        JOIN @schema@.resource_catalog c ON c.id = m.id
        WHERE m.words @@ wanted
        ORDER BY ts_rank(m.words, wanted) DESC, c.published_at DESC, c.id DESC);
END;
$$;
COMMENT ON FUNCTION @private@.matching_resources(text) IS
    'Internal. Returns the ids of the published resources with the words, best first. Stable.';

CREATE OR REPLACE FUNCTION @private@.visible_resources(ids uuid[], page_size integer)
RETURNS SETOF resource_catalog
LANGUAGE plpgsql STABLE ROWS 20
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    RETURN QUERY
    SELECT r.* FROM unnest(ids) WITH ORDINALITY AS m (id, rank),
    LATERAL (SELECT * FROM @schema@.resource_catalog c WHERE c.id = m.id LIMIT 1) AS r
    ORDER BY m.rank LIMIT LEAST(page_size, 100);
END;
$$;
COMMENT ON FUNCTION @private@.visible_resources(uuid[], integer) IS
    'Internal. Returns the first of these resources that the caller can read. Stable.';
GRANT EXECUTE
    ON FUNCTION @private@.matching_resources(text), @private@.visible_resources(uuid[], integer)
    TO anon, authenticated, service_role;

CREATE OR REPLACE FUNCTION search_resources(query text, page_size integer DEFAULT 20)
RETURNS SETOF resource_catalog
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp
BEGIN ATOMIC
    SELECT @private@.visible_resources(ids, search_resources.page_size) FROM @private@.matching_resources(search_resources.query) AS ids;
END;
COMMENT ON FUNCTION search_resources(text, integer) IS
$$Finds the published resources that match a query, best first.

A word in the title weighs more than one in the description.
Arguments:
- query: The words to find, with `"a phrase"`, `or` and `-without`. Only the first 500 characters count. NULL finds nothing.
- page_size: The most rows to return, up to 100.
Errors:
- 2201W: `page_size` is negative.
Example:
-- As a guest:
SELECT title, file_url FROM search_resources('email template');$$;
GRANT EXECUTE ON FUNCTION search_resources(text, integer) TO anon, authenticated, service_role;

-- The search words of replies are not stored, so each additional match is expensive. This fetches
-- only one page of ids, unless a restrictive policy of the application could hide some of them.
CREATE OR REPLACE FUNCTION @private@.matching_replies(query text, page_size integer) RETURNS uuid[]
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    wanted        CONSTANT tsquery := community_core.search_query('english', query);
    is_restricted CONSTANT boolean := EXISTS (
        SELECT FROM pg_policy y WHERE NOT y.polpermissive AND y.polcmd IN ('r', '*')
          AND y.polrelid IN ($name$@schema@.community_posts$name$::regclass, $name$@schema@.community_post_replies$name$::regclass));
BEGIN
    IF NOT @schema@.is_member() THEN
        RETURN NULL;
    END IF;
    RETURN ARRAY(
        SELECT r.id FROM @schema@.community_post_replies r JOIN @schema@.community_posts p ON p.id = r.post_id
        WHERE r.deleted_at IS NULL AND p.deleted_at IS NULL AND community_core.search_vector('english', NULL, r.content) @@ wanted
        ORDER BY r.created_at DESC LIMIT CASE WHEN is_restricted THEN 500 ELSE LEAST(page_size, 100) END);
END;
$$;
COMMENT ON FUNCTION @private@.matching_replies(text, integer) IS
    'Internal. Returns the ids of the newest replies with the words, or NULL for a guest. Stable.';

CREATE OR REPLACE FUNCTION @private@.visible_texts(post_ids uuid[], reply_ids uuid[],
                                                   resource_ids uuid[], page_size integer)
RETURNS TABLE (target_type text, target_id uuid, post_id uuid, title text, content text,
               created_at timestamptz)
LANGUAGE plpgsql STABLE ROWS 60
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    -- A guest has no right on posts and replies.
    IF post_ids <> '{}' THEN
        RETURN QUERY
        SELECT 'post', p.id, p.id, p.title, p.content, p.created_at FROM unnest(post_ids) WITH ORDINALITY AS m (id, rank),
        LATERAL (SELECT c.id, c.title, c.content, c.created_at FROM @schema@.community_posts c WHERE c.id = m.id LIMIT 1) AS p
        ORDER BY m.rank LIMIT LEAST(page_size, 100);
    END IF;
    IF reply_ids <> '{}' THEN
        RETURN QUERY
        SELECT 'reply', r.* FROM unnest(reply_ids) WITH ORDINALITY AS m (id, rank),
        LATERAL (SELECT c.id, c.post_id, p.title, c.content, c.created_at
                 FROM @schema@.community_post_replies c JOIN @schema@.community_posts p ON p.id = c.post_id WHERE c.id = m.id LIMIT 1) AS r
        ORDER BY m.rank LIMIT LEAST(page_size, 100);
    END IF;
    RETURN QUERY
    SELECT 'resource', m.id, NULL::uuid, r.* FROM unnest(resource_ids) WITH ORDINALITY AS m (id, rank),
    LATERAL (SELECT c.title, c.description, c.published_at FROM @schema@.community_resources c WHERE c.id = m.id LIMIT 1) AS r
    ORDER BY m.rank LIMIT LEAST(page_size, 100);
END;
$$;
COMMENT ON FUNCTION @private@.visible_texts(uuid[], uuid[], uuid[], integer) IS
    'Internal. Returns a page each of these posts, replies and resources, as far as the caller can read them. Stable.';
GRANT EXECUTE
    ON FUNCTION @private@.matching_replies(text, integer),
    @private@.visible_texts(uuid[], uuid[], uuid[], integer)
    TO anon, authenticated, service_role;

CREATE OR REPLACE FUNCTION search_forum(query text, page_size integer DEFAULT 20)
RETURNS TABLE (target_type text, target_id uuid, post_id uuid, title text, excerpt text,
               created_at timestamptz)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp
BEGIN ATOMIC
    SELECT f.target_type, f.target_id, f.post_id, f.title,
           community_core.search_excerpt('english', f.content, search_forum.query, is_html => true) AS excerpt, f.created_at
    FROM @private@.visible_texts(@private@.matching_posts(search_forum.query),
                                 @private@.matching_replies(search_forum.query, search_forum.page_size),
                                 @private@.matching_resources(search_forum.query), search_forum.page_size) AS f
    ORDER BY ts_rank(community_core.search_vector('english', CASE WHEN f.target_type <> 'reply' THEN f.title END, f.content),
                     (SELECT community_core.search_query('english', search_forum.query))) DESC,
             f.created_at DESC, f.target_id
    LIMIT LEAST(search_forum.page_size, 100);
END;
COMMENT ON FUNCTION search_forum(text, integer) IS
$$Finds the posts, replies and resources that match a query, best first.

A guest finds only resources.
Arguments:
- query: The words to find, with `"a phrase"`, `or` and `-without`. Only the first 500 characters count. NULL finds nothing.
- page_size: The most rows to return, up to 100.
Returns: One row for each match. `post_id` is the post itself, or the post of a reply. `title` is plain text. `excerpt` is HTML: the escaped
text, with the matches in bold.
Errors:
- 2201W: `page_size` is negative.
Example:
-- As Ada:
SELECT target_type, title, excerpt FROM search_forum('template');$$;
GRANT EXECUTE ON FUNCTION search_forum(text, integer) TO anon, authenticated, service_role;
