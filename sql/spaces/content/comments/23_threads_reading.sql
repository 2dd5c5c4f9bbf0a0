-- Reads the comments of a post in order.

-- Returns only the positions of hidden comments, which the paths of their visible replies already
-- reveal.
CREATE OR REPLACE FUNCTION answered_comments(post_id uuid)
RETURNS TABLE (id uuid, parent_id uuid, thread_root_id uuid, path text, answer_id uuid)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp ROWS 10 AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT c.id, c.parent_id, c.thread_root_id, c.path, c.answer_id FROM @schema@.comments c
    WHERE c.post_id = answered_comments.post_id
      AND EXISTS (SELECT FROM @schema@.posts p WHERE p.id = answered_comments.post_id
                    AND (p.state = 'published' OR (p.state IN ('quarantined', 'removed') AND p.hidden_until <= now()))
                    AND NOT @private@.is_hidden(p.author_id, p.space_id) AND @schema@.may_read_space(p.space_id))
      AND (c.state <> 'published' OR (c.author_id = ANY (ARRAY(SELECT b.author_id FROM @private@.shadow_bans b))
                                       AND @private@.is_hidden(c.author_id, c.space_id)))
      AND EXISTS (SELECT FROM @schema@.comments r
                  WHERE r.post_id = c.post_id AND r.path > c.path AND r.path < c.path || 'g'
                    AND ((r.author_id = auth.uid() AND r.state <> 'deleted')
                         OR ((r.state = 'published' OR (r.state IN ('quarantined', 'removed') AND r.hidden_until <= now()))
                             AND NOT @private@.is_hidden(r.author_id, r.space_id)
                             AND (r.answer_id IS NULL OR EXISTS (
                                 SELECT FROM @schema@.answers a
                                 WHERE a.id = r.answer_id AND NOT @private@.is_hidden(a.author_id, a.space_id)
                                   AND ((a.author_id = auth.uid() AND a.state <> 'deleted') OR a.state = 'published'
                                        OR (a.state IN ('quarantined', 'removed') AND a.hidden_until <= now())))))));
END;
$$;
COMMENT ON FUNCTION answered_comments(uuid) IS
$$Returns the positions of a post's hidden comments that have a visible reply below them.

Applications call `comment_thread`, which uses this function.
Arguments:
- post_id: The post.
Errors: None.
Example:
-- As Ben:
SELECT delete_comment(:'comment');
SELECT count(*) FROM answered_comments(:'question');$$;
GRANT EXECUTE ON FUNCTION answered_comments(uuid) TO anon, authenticated, service_role;

-- Runs as the owner, so that the replies to a hidden comment keep their place.
CREATE OR REPLACE FUNCTION @private@.comment_ranks(post_id uuid) RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN (SELECT jsonb_object_agg(ranked.step, ranked.rank)
            FROM (SELECT right(c.path, 32), row_number() OVER (ORDER BY c.created_at, c.id)
                  FROM @schema@.comments c WHERE c.post_id = comment_ranks.post_id) AS ranked (step, rank));
END;
$$;
COMMENT ON FUNCTION @private@.comment_ranks(uuid) IS
    'Internal. Maps the id of each comment of a post, as paths spell it, to its rank by time and id. Stable.';

CREATE OR REPLACE FUNCTION @private@.visible_thread(post_id uuid, ranks jsonb)
RETURNS TABLE (id uuid, answer_id uuid, parent_id uuid, thread_root_id uuid, depth integer,
               author_id uuid, body text, state text, created_at timestamptz)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp SET jit = off AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    WITH seen AS MATERIALIZED (SELECT c.* FROM @schema@.comments c WHERE c.post_id = visible_thread.post_id)
    SELECT t.id, t.answer_id, t.parent_id, t.thread_root_id, pg_catalog.length(t.path) / 32, t.author_id, t.body, t.state, t.created_at
    FROM (SELECT s.id, s.answer_id, s.parent_id, s.thread_root_id, s.path, s.author_id, s.body, s.state, s.created_at
          FROM seen s
          UNION ALL
          SELECT a.id, a.answer_id, a.parent_id, a.thread_root_id, a.path, NULL, NULL, NULL, NULL
          FROM @schema@.answered_comments(visible_thread.post_id) a
          WHERE NOT EXISTS (SELECT FROM seen s WHERE s.id = a.id)
            AND EXISTS (SELECT FROM seen s WHERE s.path > a.path AND s.path < a.path || 'g')) AS t
    ORDER BY ARRAY(SELECT (visible_thread.ranks -> substr(t.path, step.start, 32))::integer
                   FROM generate_series(1, length(t.path), 32) AS step (start));
END;
$$;
COMMENT ON FUNCTION @private@.visible_thread(uuid, jsonb) IS
    'Internal. Reads the comments of a post with the caller''s rights, ordered by the ranks along each path. Stable.';
GRANT EXECUTE ON FUNCTION @private@.comment_ranks(uuid), @private@.visible_thread(uuid, jsonb)
    TO anon, authenticated, service_role;

-- The body is parsed when the function is created, because callers cannot name a private function.
CREATE OR REPLACE FUNCTION comment_thread(post_id uuid)
RETURNS TABLE (id uuid, answer_id uuid, parent_id uuid, thread_root_id uuid, depth integer,
               author_id uuid, body text, state text, created_at timestamptz)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp
BEGIN ATOMIC
    SELECT t.* FROM @private@.visible_thread(comment_thread.post_id, @private@.comment_ranks(comment_thread.post_id)) AS t;
END;
COMMENT ON FUNCTION comment_thread(uuid) IS
$$Returns the comments that the caller can read on a post and its answers, each thread in order.

Threads, and the replies to one comment, are ordered by time and then by id.
A thread's first comment has the `depth` 1. A hidden comment with a visible reply appears as a tombstone, without author, body, state and
time.
Arguments:
- post_id: The post.
Errors: None.
Example:
-- As a guest:
SELECT depth, body FROM comment_thread(:'question');$$;
GRANT EXECUTE ON FUNCTION comment_thread(uuid) TO anon, authenticated, service_role;
