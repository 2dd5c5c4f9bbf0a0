-- Search in posts, replies and resources. The functions run as the owner, because a policy forbids an index to operators
-- that are not leakproof. So they repeat the conditions of the policies.

-- A word that is everywhere matches most posts. Ranking all of them would take seconds, hence the newest alone. The plan
-- depends on how frequent the words are, so it is made for each query.
CREATE OR REPLACE FUNCTION search_posts(query text, page_size integer DEFAULT 20)
RETURNS SETOF community_posts
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    wanted    CONSTANT tsquery := community_core.search_query('english', query);
    is_former CONSTANT boolean := @private@.has_former_index('post');
BEGIN
    IF @schema@.is_member() THEN
        RETURN QUERY
        SELECT (m.post).* FROM (
            (SELECT p.*::@schema@.community_posts, w.words
             FROM @schema@.community_posts p JOIN @private@.search_words w ON w.kind = 'post' AND w.id = p.id
             WHERE NOT is_former AND w.words @@ wanted AND p.deleted_at IS NULL ORDER BY p.created_at DESC LIMIT 500)
            UNION ALL
            (SELECT p.*::@schema@.community_posts, w.words
             FROM @schema@.community_posts p, LATERAL (SELECT community_core.search_vector('english', p.title, p.content)) AS w (words)
             WHERE is_former AND w.words @@ wanted AND p.deleted_at IS NULL ORDER BY p.created_at DESC LIMIT 500)) AS m (post, words)
        ORDER BY ts_rank(m.words, wanted) DESC, (m.post).created_at DESC, (m.post).id DESC
        LIMIT LEAST(page_size, 100);
    END IF;
END;
$$;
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

CREATE OR REPLACE FUNCTION search_resources(query text, page_size integer DEFAULT 20)
RETURNS SETOF resource_catalog
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    wanted    CONSTANT tsquery := community_core.search_query('english', query);
    is_former CONSTANT boolean := @private@.has_former_index('resource');
BEGIN
    RETURN QUERY
    SELECT c.id, c.title, c.description, c.type, c.category, c.access,
           CASE WHEN (SELECT @schema@.is_member()) AND (c.access <> 'member-only' OR NOT (SELECT community_core.is_anonymous_guest()))
                THEN c.file_url END, c.file_size, c.format, c.difficulty, c.tags,
           c.download_count, c.rating, c.is_popular, c.is_new, c.created_at, c.updated_at, c.published_at
    FROM (SELECT w.id, w.words FROM @private@.search_words w WHERE NOT is_former AND w.kind = 'resource'
          UNION ALL
          SELECT r.id, community_core.search_vector('english', r.title, r.description) FROM @schema@.community_resources r WHERE is_former) AS m
    JOIN @schema@.resource_catalog c ON c.id = m.id
    WHERE m.words @@ wanted
    ORDER BY ts_rank(m.words, wanted) DESC, c.published_at DESC, c.id DESC
    LIMIT LEAST(page_size, 100);
END;
$$;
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

CREATE OR REPLACE FUNCTION search_forum(query text, page_size integer DEFAULT 20)
RETURNS TABLE (target_type text, target_id uuid, post_id uuid, title text, excerpt text, created_at timestamptz)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    words CONSTANT tsquery := community_core.search_query('english', query);
BEGIN
    RETURN QUERY
    WITH found AS (
        (SELECT 'post' AS target_type, p.id AS target_id, p.id AS post_id, p.title, p.content, p.created_at
         FROM @schema@.search_posts(query, page_size) p)
        UNION ALL
        (SELECT 'reply', r.id, r.post_id, p.title, r.content, r.created_at
         FROM @schema@.community_post_replies r JOIN @schema@.community_posts p ON p.id = r.post_id
         WHERE (SELECT @schema@.is_member()) AND r.deleted_at IS NULL AND p.deleted_at IS NULL
           AND community_core.search_vector('english', NULL, r.content) @@ words
         ORDER BY r.created_at DESC LIMIT LEAST(page_size, 100))
        UNION ALL
        (SELECT 'resource', c.id, NULL, c.title, c.description, c.published_at
         FROM @schema@.search_resources(query, page_size) c))
    SELECT f.target_type, f.target_id, f.post_id, f.title,
           community_core.search_excerpt('english', f.content, query, is_html => true),
           f.created_at
    FROM found f
    ORDER BY pg_catalog.ts_rank(community_core.search_vector('english', CASE WHEN f.target_type <> 'reply' THEN f.title END, f.content), words) DESC,
             f.created_at DESC, f.target_id
    LIMIT LEAST(page_size, 100);
END;
$$;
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
