-- Checks for the policies and triggers of the feed: consent, blocks, and the post of a comment or
-- reaction.

CREATE OR REPLACE FUNCTION shows_posts(author_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN @schema@.may_act_as() AND @private@.consents(shows_posts.author_id, 'social_feed')
       AND EXISTS (SELECT FROM @schema@.social_feed_posts p WHERE p.author_id = shows_posts.author_id AND p.is_public);
END;
$$;
COMMENT ON FUNCTION shows_posts(uuid) IS
$$Checks whether the feed shows posts of an author.

The author needs a public post, and `has_consent` must be true for `social_feed`.
Arguments:
- author_id: The author, by the id of the account.
Errors: None.
Example:
-- As Ben:
SELECT shows_posts(:'ada') AS ada, shows_posts(:'ben') AS ben;$$;
GRANT EXECUTE ON FUNCTION shows_posts(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION blocked_members() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT CASE c.requester_id WHEN @private@.caller_id() THEN c.recipient_id ELSE c.requester_id END
    FROM @schema@.founder_connections c
    WHERE c.status = 'blocked' AND (c.requester_id = @private@.caller_id() OR c.recipient_id = @private@.caller_id()) AND @private@.caller_id() = ANY (c.blocked_by);
END;
$$;
COMMENT ON FUNCTION blocked_members() IS
$$Returns the ids of the members whom the caller blocks.
Errors: None.
Example:
-- As Ada:
SELECT block_member(:'cleo');
SELECT blocked_members();$$;
GRANT EXECUTE ON FUNCTION blocked_members() TO authenticated, service_role;

CREATE OR REPLACE FUNCTION may_read_post(post_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.social_feed_posts p WHERE p.id = post_id);
END;
$$;
COMMENT ON FUNCTION may_read_post(uuid) IS
$$Checks whether the policies of `social_feed_posts` show a post to the caller.
Arguments:
- post_id: The post.
Errors: None.
Example:
-- As Ben:
SELECT may_read_post(:'post');$$;
GRANT EXECUTE ON FUNCTION may_read_post(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION is_own_post(post_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.social_feed_posts p WHERE p.id = post_id AND p.author_id = auth.uid());
END;
$$;
COMMENT ON FUNCTION is_own_post(uuid) IS
$$Checks whether the caller wrote a post.
Arguments:
- post_id: The post.
Errors: None.
Example:
-- As Ada:
SELECT is_own_post(:'post');$$;
GRANT EXECUTE ON FUNCTION is_own_post(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION refuse_blocked_answer() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    member   CONSTANT uuid := auth.uid();
    answered uuid;
    parent   uuid;
BEGIN
    SELECT p.author_id INTO answered FROM @schema@.social_feed_posts p WHERE p.id = NEW.post_id AND p.is_public;
    IF FOUND AND TG_TABLE_NAME = 'social_feed_comments' THEN
        IF NEW.parent_comment_id IS NOT NULL THEN
            SELECT a.author_id INTO parent FROM @schema@.social_feed_comments a WHERE a.id = NEW.parent_comment_id AND a.post_id = NEW.post_id;
        END IF;
    END IF;
    FOREACH answered IN ARRAY array_remove(ARRAY[answered, parent], NULL) LOOP
        IF (SELECT c.status FROM @schema@.founder_connections c
            WHERE LEAST(c.requester_id, c.recipient_id) = LEAST(answered, member)
              AND GREATEST(c.requester_id, c.recipient_id) = GREATEST(answered, member)) = 'blocked' THEN
            RAISE EXCEPTION 'you cannot answer here: you or the author blocked the other'
                USING ERRCODE = 'insufficient_privilege', HINT = 'Answer other members.';
        END IF;
    END LOOP;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION refuse_blocked_answer() IS
    'Trigger: refuses (42501) comments on and reactions to the posts and comments of a person when either of the two blocked the other.';
