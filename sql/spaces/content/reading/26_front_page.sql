-- The front page: the newest, top or hot posts of one space, or of all spaces that the caller
-- reads.

-- Ten times the votes outweigh 12.5 hours of age. An expression index stores the rank, so no column
-- has to be maintained.
CREATE OR REPLACE FUNCTION hot_rank(score integer, created_at timestamptz) RETURNS double precision
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN sign(score::float8) * log(greatest(abs(score), 1)::float8)
       + extract(epoch FROM created_at - '2020-01-01 00:00+00'::timestamptz)::float8 / 45000;
COMMENT ON FUNCTION hot_rank(integer, timestamptz) IS
$$Returns the rank of a post by score and age.

Ten times the score weighs as much as being 12.5 hours younger.
Arguments:
- score, created_at: The post's values.
Errors: None.
Example:
-- As a guest:
SELECT hot_rank(10, '2020-01-01 12:30Z');$$;
GRANT EXECUTE ON FUNCTION hot_rank(integer, timestamptz) TO anon, authenticated, service_role;
CREATE INDEX posts_top_idx ON posts (space_id, score, id);
CREATE INDEX posts_hot_idx ON posts (space_id, hot_rank(score, created_at), id);
CREATE INDEX posts_site_newest_idx ON posts (created_at, id) WHERE state = 'published';
CREATE INDEX posts_site_top_idx ON posts (score, id) WHERE state = 'published';
CREATE INDEX posts_site_hot_idx ON posts (hot_rank(score, created_at), id)
    WHERE state = 'published';
CREATE INDEX posts_pinned_idx ON posts (space_id, pinned_at) WHERE pinned_at IS NOT NULL;

CREATE OR REPLACE FUNCTION few_readable_spaces() RETURNS uuid[]
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    places uuid[];
BEGIN
    IF @schema@.is_staff() THEN
        RETURN NULL;
    END IF;
    places := ARRAY((SELECT s.id FROM @schema@.spaces s WHERE s.visibility = 'public' ORDER BY s.id LIMIT 51)
                    UNION (SELECT m.space_id FROM @schema@.own_memberships m LIMIT 51));
    RETURN CASE WHEN cardinality(places) <= 50 THEN places END;
END;
$$;
COMMENT ON FUNCTION few_readable_spaces() IS
$$Returns the ids of the spaces that the caller can read, or NULL if they are more than 50 or the caller is staff.

Applications call `front_page`, which uses this function.
Errors: None.
Example:
-- As a guest:
SELECT cardinality(few_readable_spaces());$$;
GRANT EXECUTE ON FUNCTION few_readable_spaces() TO anon, authenticated, service_role;

-- Runs with the caller's privileges, so the policies of posts apply. For a reader of many spaces,
-- it scans the site-wide index. For a reader of few, most posts in that index may be hidden, so it
-- finds the spaces with the best posts and reads only those. The plan is cached, because planning
-- takes longer than execution. A generic plan assumes a space of average size, and without the
-- planner settings below it would sort all posts of a large space.
CREATE OR REPLACE FUNCTION @private@.posts_after(
    sort text, place uuid, page_size integer, after_id uuid, after_time timestamptz,
    after_score integer)
RETURNS SETOF posts
LANGUAGE plpgsql STABLE ROWS 20
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan
SET enable_sort = off SET jit = off AS $$
DECLARE
    places CONSTANT uuid[] := CASE WHEN place IS NULL THEN @schema@.few_readable_spaces() ELSE ARRAY[place] END;
    size   CONSTANT integer := least(greatest(page_size, 0), 100);
    last   record;
BEGIN
    SELECT after_time AS created_at, after_score AS score, @schema@.hot_rank(after_score, after_time) AS hot, after_id AS id INTO last;
    IF after_id IS NULL THEN
        SELECT 'infinity'::timestamptz AS created_at, 2147483647 AS score, 'infinity'::float8 AS hot,
               'ffffffff-ffff-ffff-ffff-ffffffffffff'::uuid AS id INTO last;
        RETURN QUERY SELECT p.* FROM @schema@.posts p
        WHERE p.space_id = place AND p.pinned_at IS NOT NULL AND p.state = 'published' ORDER BY p.pinned_at DESC, p.id;
    END IF;
    CASE
        WHEN sort = 'newest' AND places IS NULL THEN
            RETURN QUERY SELECT p.* FROM @schema@.posts p
            WHERE p.state = 'published' AND (p.created_at, p.id) < (last.created_at, last.id)
              AND (p.author_id IS DISTINCT FROM auth.uid() OR @schema@.may_read_space(p.space_id))
            ORDER BY p.created_at DESC, p.id DESC LIMIT size;
        WHEN sort = 'newest' THEN
            RETURN QUERY
            WITH best AS MATERIALIZED (
                SELECT s.id FROM unnest(places) AS s (id) CROSS JOIN LATERAL (
                    SELECT p.created_at, p.id FROM @schema@.posts p
                    WHERE p.space_id = s.id AND p.state = 'published' AND (place IS NULL OR p.pinned_at IS NULL)
                      AND (p.created_at, p.id) < (last.created_at, last.id)
                    ORDER BY p.created_at DESC, p.id DESC LIMIT 1) AS first
                ORDER BY first.created_at DESC, first.id DESC LIMIT size)
            SELECT page.* FROM best CROSS JOIN LATERAL (
                SELECT p.* FROM @schema@.posts p
                WHERE p.space_id = best.id AND p.state = 'published' AND (place IS NULL OR p.pinned_at IS NULL)
                  AND (p.created_at, p.id) < (last.created_at, last.id)
                ORDER BY p.created_at DESC, p.id DESC LIMIT size) AS page
            ORDER BY page.created_at DESC, page.id DESC LIMIT size;
        WHEN sort = 'top' AND places IS NULL THEN
            RETURN QUERY SELECT p.* FROM @schema@.posts p
            WHERE p.state = 'published' AND (p.score, p.id) < (last.score, last.id)
              AND (p.author_id IS DISTINCT FROM auth.uid() OR @schema@.may_read_space(p.space_id))
            ORDER BY p.score DESC, p.id DESC LIMIT size;
        WHEN sort = 'top' THEN
            RETURN QUERY
            WITH best AS MATERIALIZED (
                SELECT s.id FROM unnest(places) AS s (id) CROSS JOIN LATERAL (
                    SELECT p.score, p.id FROM @schema@.posts p
                    WHERE p.space_id = s.id AND p.state = 'published' AND (place IS NULL OR p.pinned_at IS NULL)
                      AND (p.score, p.id) < (last.score, last.id)
                    ORDER BY p.score DESC, p.id DESC LIMIT 1) AS first
                ORDER BY first.score DESC, first.id DESC LIMIT size)
            SELECT page.* FROM best CROSS JOIN LATERAL (
                SELECT p.* FROM @schema@.posts p
                WHERE p.space_id = best.id AND p.state = 'published' AND (place IS NULL OR p.pinned_at IS NULL)
                  AND (p.score, p.id) < (last.score, last.id)
                ORDER BY p.score DESC, p.id DESC LIMIT size) AS page
            ORDER BY page.score DESC, page.id DESC LIMIT size;
        WHEN sort = 'hot' AND places IS NULL THEN
            RETURN QUERY SELECT p.* FROM @schema@.posts p
            WHERE p.state = 'published' AND (@schema@.hot_rank(p.score, p.created_at), p.id) < (last.hot, last.id)
              AND (p.author_id IS DISTINCT FROM auth.uid() OR @schema@.may_read_space(p.space_id))
            ORDER BY @schema@.hot_rank(p.score, p.created_at) DESC, p.id DESC LIMIT size;
        WHEN sort = 'hot' THEN
            RETURN QUERY
            WITH best AS MATERIALIZED (
                SELECT s.id FROM unnest(places) AS s (id) CROSS JOIN LATERAL (
                    SELECT @schema@.hot_rank(p.score, p.created_at) AS hot, p.id FROM @schema@.posts p
                    WHERE p.space_id = s.id AND p.state = 'published' AND (place IS NULL OR p.pinned_at IS NULL)
                      AND (@schema@.hot_rank(p.score, p.created_at), p.id) < (last.hot, last.id)
                    ORDER BY @schema@.hot_rank(p.score, p.created_at) DESC, p.id DESC LIMIT 1) AS first
                ORDER BY first.hot DESC, first.id DESC LIMIT size)
            SELECT page.* FROM best CROSS JOIN LATERAL (
                SELECT p.* FROM @schema@.posts p
                WHERE p.space_id = best.id AND p.state = 'published' AND (place IS NULL OR p.pinned_at IS NULL)
                  AND (@schema@.hot_rank(p.score, p.created_at), p.id) < (last.hot, last.id)
                ORDER BY @schema@.hot_rank(p.score, p.created_at) DESC, p.id DESC LIMIT size) AS page
            ORDER BY @schema@.hot_rank(page.score, page.created_at) DESC, page.id DESC LIMIT size;
        ELSE
            RAISE EXCEPTION 'posts cannot be sorted by "%"', sort
                USING ERRCODE = 'invalid_parameter_value', HINT = 'Give newest, top or hot.';
    END CASE;
END;
$$;
COMMENT ON FUNCTION @private@.posts_after(text, uuid, integer, uuid, timestamptz, integer) IS
    'Internal. Reads the page of posts after a position, with the caller''s privileges. Stable.';
GRANT EXECUTE ON FUNCTION @private@.posts_after(text, uuid, integer, uuid, timestamptz, integer)
    TO anon, authenticated, service_role;

-- The body is parsed when the function is created, because callers cannot name a private function.
-- It selects whole rows, because * would omit the columns that the application adds later.
CREATE OR REPLACE FUNCTION front_page(
    sort text DEFAULT 'hot', space_id uuid DEFAULT NULL, page_size integer DEFAULT 20,
    after_id uuid DEFAULT NULL)
RETURNS SETOF posts
LANGUAGE sql STABLE ROWS 20 SET search_path = pg_catalog, pg_temp
BEGIN ATOMIC
    SELECT @private@.posts_after(front_page.sort, front_page.space_id, front_page.page_size,
                                 front_page.after_id, p.after_time, p.after_score)
    FROM @private@.post_position(front_page.after_id) AS p;
END;
COMMENT ON FUNCTION front_page(text, uuid, integer, uuid) IS
$$Returns a page of the published posts that the caller can read.

The first page of a space begins with its pinned posts, which do not count against `page_size`.
Arguments:
- sort: `newest`, `top` (by score) or `hot` (by score and age).
- space_id: The space. NULL means all spaces.
- page_size: The most rows to return, up to 100.
- after_id: The last post of the previous page, even if it has been hidden or deleted since. NULL means the first page.
Errors:
- 22023: `sort` has another value, or `after_id` is no post of a space that the caller can read.
Example:
-- As a guest:
SELECT title, score FROM front_page('newest');$$;
GRANT EXECUTE ON FUNCTION front_page(text, uuid, integer, uuid)
    TO anon, authenticated, service_role;
