-- Checks for the policies and triggers of answers, comments and votes.

CREATE OR REPLACE FUNCTION may_read_answer(answer_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.answers a WHERE a.id = may_read_answer.answer_id);
END;
$$;
COMMENT ON FUNCTION may_read_answer(uuid) IS
$$Checks whether the policies of `answers` show an answer to the caller.
Arguments:
- answer_id: The answer.
Errors: None.
Example:
-- As a guest:
SELECT may_read_answer(:'answer');$$;
GRANT EXECUTE ON FUNCTION may_read_answer(uuid) TO anon, authenticated, service_role;

-- Reads the post and the answer with the owner's privileges. That is safe because the new row's
-- triggers have already rejected a parent that the caller cannot read.
CREATE OR REPLACE FUNCTION @private@.may_respond(space_id uuid, post_id uuid, answer_id uuid)
RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM @private@.writable_spaces w WHERE w.id = space_id AND w.profile_id = auth.uid();
    -- This is caller_id written out, because every post, comment and vote would pay for the call.
    IF NOT FOUND OR community_core.is_anonymous_guest() OR community_core.is_living_account(auth.uid()) IS NOT TRUE THEN
        PERFORM @schema@.require_writer(space_id, auth.uid());
        RETURN false;
    END IF;
    IF post_id IS NOT NULL THEN
        PERFORM FROM @schema@.posts p
        WHERE p.id = post_id AND (p.state = 'published' OR (p.state IN ('quarantined', 'removed') AND p.hidden_until <= now()));
    END IF;
    IF answer_id IS NOT NULL AND FOUND THEN
        PERFORM FROM @schema@.answers a
        WHERE a.id = answer_id AND (a.state = 'published' OR (a.state IN ('quarantined', 'removed') AND a.hidden_until <= now()));
    END IF;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION @private@.may_respond(uuid, uuid, uuid) IS
    'Refuses (42501) a caller who may not write in the space, and checks whether the given post and answer are published. Stable. For policies.';
GRANT EXECUTE ON FUNCTION @private@.may_respond(uuid, uuid, uuid) TO authenticated;

CREATE OR REPLACE FUNCTION require_open_thread(post_id uuid, author_id uuid) RETURNS void
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    place uuid;
BEGIN
    PERFORM FROM @schema@.blocks b WHERE b.blocker_id = author_id AND b.blocked_id = auth.uid();
    IF FOUND THEN
        RAISE EXCEPTION 'the author does not accept answers, comments and votes from you'
            USING ERRCODE = 'insufficient_privilege', HINT = 'Write a post of your own.';
    ELSIF post_id IS NULL THEN
        RETURN;
    END IF;
    SELECT p.space_id INTO place FROM @schema@.posts p WHERE p.id = require_open_thread.post_id AND p.locked_at IS NOT NULL;
    IF @schema@.may_read_space(place)
       AND NOT @schema@.may_moderate(place) THEN
        RAISE EXCEPTION 'post % is locked', require_open_thread.post_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Moderators of the space can unlock it.';
    END IF;
END;
$$;
COMMENT ON FUNCTION require_open_thread(uuid, uuid) IS
    'Refuses (42501) a caller whom the author has blocked, and below a locked post everybody but moderators. post_id: NULL if the post is known to be open; author_id: of what is answered. Stable. For triggers of the module.';
GRANT EXECUTE ON FUNCTION require_open_thread(uuid, uuid) TO authenticated, service_role;
