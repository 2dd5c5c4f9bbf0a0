-- Accepting an answer. questions.accepted_answer_id holds it. Triggers derive answers.is_accepted
-- and the author's reputation from it.

CREATE OR REPLACE FUNCTION require_accepted_by_question() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NEW.is_accepted <> EXISTS (SELECT FROM @schema@.questions q
                                  WHERE q.post_id = NEW.question_id AND q.accepted_answer_id = NEW.id) THEN
        RAISE EXCEPTION 'answer % is % by its question', NEW.id,
                        CASE WHEN NEW.is_accepted THEN 'not accepted' ELSE 'accepted' END
            USING ERRCODE = 'check_violation', HINT = 'Use accept_answer or unaccept_answer.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION require_accepted_by_question() IS
    'Trigger: keeps is_accepted equal to the question''s accepted_answer_id.';
CREATE OR REPLACE TRIGGER answers_require_accepted_by_question
    BEFORE UPDATE OF is_accepted, question_id ON answers FOR EACH ROW
    WHEN ((OLD.is_accepted, OLD.question_id) IS DISTINCT FROM (NEW.is_accepted, NEW.question_id))
    EXECUTE FUNCTION require_accepted_by_question();
-- This is an AFTER trigger, because a BEFORE INSERT trigger would also reject an upsert of an
-- answer that is already accepted.
CREATE OR REPLACE TRIGGER answers_start_unaccepted
    AFTER INSERT ON answers FOR EACH ROW WHEN (NEW.is_accepted)
    EXECUTE FUNCTION require_accepted_by_question();

-- Accepting one's own answer gives no points.
CREATE OR REPLACE FUNCTION follow_acceptance() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    answer @schema@.answers;
BEGIN
    -- The reputation of both authors is locked in the order of their ids.
    FOR answer IN SELECT a.* FROM @schema@.answers a WHERE a.id IN (OLD.accepted_answer_id, NEW.accepted_answer_id) ORDER BY a.author_id LOOP
        PERFORM FROM @schema@.reputation_aggregates g WHERE g.profile_id = answer.author_id AND g.space_id = NEW.space_id FOR NO KEY UPDATE;
    END LOOP;
    SELECT a.* INTO answer FROM @schema@.answers a WHERE a.id = OLD.accepted_answer_id;
    IF FOUND THEN
        UPDATE @schema@.answers a SET is_accepted = false, accepted_points = NULL WHERE a.id = answer.id;
        PERFORM @private@.take_back(answer.author_id, answer.space_id, 'answer_accepted', answer.accepted_points,
                                    jsonb_build_object('answer_id', answer.id), answer.created_at);
    END IF;
    SELECT a.* INTO answer FROM @schema@.answers a WHERE a.id = NEW.accepted_answer_id;
    IF FOUND THEN
        answer.accepted_points := CASE
            WHEN answer.author_id IS DISTINCT FROM (SELECT p.author_id FROM @schema@.posts p WHERE p.id = NEW.post_id)
            THEN community_core.spaces_setting('accepted_answer_points') ELSE 0 END;
        UPDATE @schema@.answers a SET is_accepted = true, accepted_points = answer.accepted_points WHERE a.id = answer.id;
        PERFORM @schema@.credit(answer.author_id, answer.space_id, 'answer_accepted', answer.accepted_points,
                                jsonb_build_object('answer_id', answer.id));
    END IF;
    RETURN NULL;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION follow_acceptance() IS
    'Trigger: sets is_accepted, and gives the author the points of the setting community_core.spaces_accepted_answer_points. An answer that is no longer accepted loses both.';

CREATE OR REPLACE TRIGGER questions_follow_acceptance
    AFTER UPDATE OF accepted_answer_id ON questions FOR EACH ROW
    WHEN (OLD.accepted_answer_id IS DISTINCT FROM NEW.accepted_answer_id)
    EXECUTE FUNCTION follow_acceptance();

CREATE OR REPLACE FUNCTION end_acceptance() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.questions q SET accepted_answer_id = NULL
    WHERE q.post_id = NEW.question_id AND q.accepted_answer_id = NEW.id;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION end_acceptance() IS
    'Trigger: an answer that is deleted or removed is no longer accepted.';
CREATE OR REPLACE TRIGGER answers_end_acceptance
    AFTER UPDATE OF state ON answers FOR EACH ROW
    WHEN (NEW.is_accepted AND NEW.state <> 'published') EXECUTE FUNCTION end_acceptance();

CREATE OR REPLACE FUNCTION require_asker(question_id uuid, deed text) RETURNS void
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT EXISTS (
        SELECT FROM @schema@.posts p
        WHERE p.id = question_id AND p.post_type = 'question'
          AND (@schema@.may_moderate(p.space_id)
               OR (p.author_id = auth.uid() AND p.state = 'published'
                   AND @schema@.may_write_in(p.space_id)))) THEN
        RAISE EXCEPTION 'there is no question for which you may %', deed USING ERRCODE = 'insufficient_privilege',
            HINT = 'Only its author and moderators of its space can do this.';
    END IF;
END;
$$;
COMMENT ON FUNCTION require_asker(uuid, text) IS
    'Raises 42501 unless the caller asked the question or moderates its space; for other functions. deed: the refused action, for the message. Stable. Errors: 42501. Example: SELECT require_asker(''0199a7c2-0000-7000-8000-000000000001'', ''accept an answer'')';

-- Locks the answers before their question, in the same order as the deletion of an answer, to avoid
-- a deadlock. The advisory lock keeps another session from accepting a third answer in between.
CREATE OR REPLACE FUNCTION @private@.lock_acceptance(question uuid, answer uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(hashtextextended('acceptance ' || question, 0));
    PERFORM FROM @schema@.answers a
    WHERE a.id IN (answer, (SELECT q.accepted_answer_id FROM @schema@.questions q WHERE q.post_id = question))
    ORDER BY a.id FOR NO KEY UPDATE;
END;
$$;
COMMENT ON FUNCTION @private@.lock_acceptance(uuid, uuid) IS
    'Locks the accepted answer of a question, and the answer that replaces it. Volatile. For other functions.';

CREATE OR REPLACE FUNCTION accept_answer(answer_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    chosen @schema@.answers;
BEGIN
    PERFORM @private@.lock_acceptance(a.question_id, a.id) FROM @schema@.answers a WHERE a.id = answer_id;
    SELECT a.* INTO chosen FROM @schema@.answers a WHERE a.id = answer_id;
    PERFORM @schema@.require_asker(chosen.question_id, 'accept an answer');
    IF chosen.state <> 'published' THEN
        RAISE EXCEPTION 'answer % is %', answer_id, chosen.state
            USING ERRCODE = 'check_violation', HINT = 'Only a published answer can be accepted.';
    END IF;
    UPDATE @schema@.questions q SET accepted_answer_id = answer_id
    WHERE q.post_id = chosen.question_id AND q.accepted_answer_id IS DISTINCT FROM answer_id;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION accept_answer(uuid) IS
$$Accepts an answer in place of any other, and returns whether that changed anything.

Its author earns `spaces_accepted_answer_points` points, unless the author also asked the question.
Arguments:
- answer_id: The answer.
Errors:
- 23514: The answer is not published.
- 42501: The answer does not exist, or the caller is neither the question's author nor a moderator.
Example:
-- As Ada:
SELECT accept_answer(:'answer');$$;
GRANT EXECUTE ON FUNCTION accept_answer(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION unaccept_answer(question_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @private@.lock_acceptance(question_id, NULL);
    PERFORM @schema@.require_asker(question_id, 'take an acceptance back');
    UPDATE @schema@.questions q SET accepted_answer_id = NULL
    WHERE q.post_id = unaccept_answer.question_id AND q.accepted_answer_id IS NOT NULL;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION unaccept_answer(uuid) IS
$$Withdraws the acceptance of a question's answer with its points, and returns whether an answer was accepted.
Arguments:
- question_id: The question, by the id of its post.
Errors:
- 42501: The question does not exist, or the caller is neither its author nor a moderator.
Example:
-- As Ada:
SELECT accept_answer(:'answer');
SELECT unaccept_answer(:'question');$$;
GRANT EXECUTE ON FUNCTION unaccept_answer(uuid) TO authenticated, service_role;
