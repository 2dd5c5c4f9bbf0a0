-- Functions that close and reopen a question.

CREATE OR REPLACE FUNCTION require_privilege_on(post_id uuid, action text) RETURNS void
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM @schema@.posts p
                   WHERE p.id = require_privilege_on.post_id
                     AND (@schema@.has_privilege(auth.uid(), p.space_id, action) OR @schema@.may_moderate(p.space_id))) THEN
        RAISE EXCEPTION 'there is no post % that you may %', post_id, action USING ERRCODE = 'insufficient_privilege',
            HINT = 'Earn the reputation that privilege_thresholds requires, or ask a moderator.';
    END IF;
END;
$$;
COMMENT ON FUNCTION require_privilege_on(uuid, text) IS
    'Refuses who does not have the privilege in the post''s space; for other functions. Stable. Errors: 22023 no such action, 42501. Example: SELECT require_privilege_on(''0199a7c2-0000-7000-8000-000000000001'', ''close'')';

CREATE OR REPLACE FUNCTION close_question(question_id uuid, reason text) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.require_privilege_on(question_id, 'close');
    UPDATE @schema@.questions q SET closed_at = now(), close_reason = reason,
           closed_by = (SELECT p.id FROM @schema@.profiles p WHERE p.id = auth.uid())
    WHERE q.post_id = question_id AND q.closed_at IS NULL;
    RETURN FOUND;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION close_question(uuid, text) IS
$$Closes a question to new answers, and returns whether it was open.
Arguments:
- question_id: The question, by the id of its post.
- reason: The reason, in at most 1,000 characters.
Errors:
- 23514: The reason is missing, blank or too long.
- 42501: The question does not exist, or the caller lacks the privilege `close`.
Example:
-- As Ada:
SELECT close_question(:'question', 'Asked before');$$;
GRANT EXECUTE ON FUNCTION close_question(uuid, text) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION reopen_question(question_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.require_privilege_on(question_id, 'close');
    UPDATE @schema@.questions q SET closed_at = NULL, close_reason = NULL, closed_by = NULL
    WHERE q.post_id = question_id AND q.closed_at IS NOT NULL;
    RETURN FOUND;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION reopen_question(uuid) IS
$$Opens a question to new answers again, and returns whether it was closed.
Arguments:
- question_id: The question, by the id of its post.
Errors:
- 42501: The question does not exist, or the caller lacks the privilege `close`.
Example:
-- As Ada:
SELECT close_question(:'question', 'Asked before');
SELECT reopen_question(:'question');$$;
GRANT EXECUTE ON FUNCTION reopen_question(uuid) TO authenticated, service_role;
