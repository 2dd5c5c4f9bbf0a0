-- Functions that remove, restore, pin and lock content.

CREATE OR REPLACE FUNCTION lock_content(target_type text, target_id uuid)
RETURNS TABLE (space_id uuid, author_id uuid, state text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF target_type NOT IN ('post', 'answer', 'comment') THEN
        RAISE EXCEPTION 'there is no content of type "%"', target_type
            USING ERRCODE = 'invalid_parameter_value', HINT = 'The types are post, answer and comment.';
    END IF;
    -- The post's key before a comment, as in move_comment.
    PERFORM FROM @schema@.posts p
    WHERE target_type = 'comment' AND p.id = (SELECT c.post_id FROM @schema@.comments c WHERE c.id = target_id) FOR KEY SHARE;
    RETURN QUERY EXECUTE pg_catalog.format(
        'SELECT t.space_id, t.author_id, t.state FROM @schema@.%I t WHERE t.id = $1 FOR NO KEY UPDATE',
        target_type || 's')
        USING target_id;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no % %', target_type, target_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'It may have been deleted.';
    END IF;
END;
$$;
COMMENT ON FUNCTION lock_content(text, uuid) IS
    'Locks a post, answer or comment until the end of the transaction, and returns its space, author and state. Volatile. Errors: 22023 another type, 42501 there is none. For the functions of moderation.';

CREATE OR REPLACE FUNCTION set_content_state(
    target_type text, target_id uuid, state text, hidden_until timestamptz DEFAULT NULL)
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    EXECUTE pg_catalog.format(
        'UPDATE @schema@.%I t SET state = $2, hidden_until = $3
         WHERE t.id = $1 AND t.state <> ''deleted'' AND (t.state, t.hidden_until) IS DISTINCT FROM ($2, $3)',
        target_type || 's')
        USING target_id, state, hidden_until;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION set_content_state(text, uuid, text, timestamptz) IS
    'Gives content a state, unless its author deleted it. Volatile. For the functions of moderation, which have locked it.';

CREATE OR REPLACE FUNCTION @private@.unsanctioned_state(content_type text, content_id uuid,
                                                        place uuid) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
BEGIN
    PERFORM FROM @schema@.reports r
    WHERE r.target_id = content_id AND r.target_type = content_type AND r.space_id = place
      AND r.automatic AND r.status IN ('open', 'claimed');
    RETURN CASE WHEN FOUND THEN 'held' ELSE 'published' END;
END;
$$;
COMMENT ON FUNCTION @private@.unsanctioned_state(text, uuid, uuid) IS
    'Internal. Returns the state of a text that is neither deleted nor sanctioned: held while the report of an automatic rule is open. Stable.';

-- Policies show a text from its hidden_until on, without waiting for expire_sanctions. So a text that
-- awaits approval gets no hidden_until, whatever the end of its sanctions.
CREATE OR REPLACE FUNCTION @private@.apply_sanctions(content_type text, content_id uuid)
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    content record;
    holds   record;
    is_held boolean;
BEGIN
    SELECT c.* INTO content FROM @schema@.content_of(content_type, content_id) c;
    -- An upheld report normally comes with a permanent removal, whose reversal approves the text.
    SELECT r.status <> 'dismissed' AND (r.status <> 'upheld' OR NOT EXISTS (
               SELECT FROM @schema@.sanctions s
               WHERE s.target_id = content_id AND s.target_type = content_type AND s.type = 'removal' AND s.expires_at IS NULL))
    INTO is_held FROM @schema@.reports r
    WHERE r.target_id = content_id AND r.target_type = content_type AND r.space_id = content.space_id AND r.automatic
    ORDER BY r.status IN ('open', 'claimed') DESC, r.created_at DESC, r.id DESC LIMIT 1;
    SELECT bool_or(s.type = 'removal') AS removed, count(*) AS sanctions,
           CASE WHEN count(*) = count(s.expires_at) AND is_held IS NOT TRUE THEN max(s.expires_at) END AS until
    INTO holds
    FROM @schema@.active_sanctions s WHERE s.target_type = content_type AND s.target_id = content_id;
    IF holds.sanctions > 0 THEN
        PERFORM @schema@.set_content_state(content_type, content_id, CASE WHEN holds.removed THEN 'removed' ELSE 'quarantined' END, holds.until);
    ELSIF content.state IN ('quarantined', 'removed') THEN
        PERFORM @schema@.set_content_state(content_type, content_id, CASE WHEN is_held THEN 'held' ELSE 'published' END);
    END IF;
END;
$$;
COMMENT ON FUNCTION @private@.apply_sanctions(text, uuid) IS
    'Internal. Removes or quarantines a locked text while a sanction on it holds, and publishes or holds it again once none does. Volatile.';

CREATE OR REPLACE FUNCTION follow_content_sanction() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    content record;
BEGIN
    -- A sanction outlives a text that the server deletes, and must still be able to end.
    IF TG_OP = 'UPDATE' AND NOT EXISTS (SELECT FROM @schema@.content_of(NEW.target_type, NEW.target_id)) THEN
        RETURN NULL;
    END IF;
    SELECT * INTO content FROM @schema@.lock_content(NEW.target_type, NEW.target_id);
    IF TG_OP = 'INSERT' AND (content.space_id <> NEW.space_id OR content.author_id IS DISTINCT FROM NEW.profile_id) THEN
        RAISE EXCEPTION '% % is not of % in space %', NEW.target_type, NEW.target_id, NEW.profile_id, NEW.space_id
            USING ERRCODE = 'foreign_key_violation', HINT = 'A sanction of content is against its author, in its space.';
    END IF;
    PERFORM @private@.apply_sanctions(NEW.target_type, NEW.target_id);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION follow_content_sanction() IS
    'Trigger: applies the sanctions of a text, unless it no longer exists. Errors: 23503 a sanction that is not against the author of the content in its space.';
CREATE OR REPLACE TRIGGER sanctions_follow_content
    AFTER INSERT OR UPDATE OF status, expires_at ON sanctions FOR EACH ROW
    WHEN (NEW.target_id IS NOT NULL) EXECUTE FUNCTION follow_content_sanction();

CREATE OR REPLACE FUNCTION sanction_content(
    target_type text, target_id uuid, type text, reason text, expires_at timestamptz DEFAULT NULL)
RETURNS sanctions
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    content record;
    imposed @schema@.sanctions;
BEGIN
    SELECT * INTO content FROM @schema@.lock_content(sanction_content.target_type, sanction_content.target_id);
    -- To who may not read its space, what is there is as what is not.
    IF NOT @schema@.may_read_space(content.space_id) THEN
        RAISE EXCEPTION 'there is no % %', sanction_content.target_type, sanction_content.target_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'It may have been deleted.';
    END IF;
    PERFORM @schema@.require_authority(content.space_id, content.author_id);
    INSERT INTO @schema@.sanctions AS s
        (space_id, profile_id, type, reason, target_type, target_id, expires_at, created_by)
    VALUES (content.space_id, content.author_id, sanction_content.type, sanction_content.reason,
            sanction_content.target_type, sanction_content.target_id, sanction_content.expires_at, auth.uid())
    RETURNING s.* INTO imposed;
    RETURN imposed;
END;
$$;
COMMENT ON FUNCTION sanction_content(text, uuid, text, text, timestamptz) IS
$$Hides a post, answer or comment, and returns the sanction.

A sanction of deleted content takes effect if the author restores it. Held content stays hidden after the sanction, until it is approved.
Arguments:
- target_type: `post`, `answer` or `comment`.
- target_id: The id of that content.
- type: `removal` or `quarantine`.
- reason: The reason, which the author reads.
- expires_at: The end of the sanction. NULL means no end.
Errors:
- 22023: `target_type` has another value.
- 23514: The type has another value, the reason is blank, or the end has passed.
- 42501: The content does not exist, the caller does not moderate its space or wrote it, or a moderator acts against an owner.
Example:
-- As Ada:
SELECT type, status FROM sanction_content('comment', :'comment', 'removal', 'Off topic');$$;
GRANT EXECUTE ON FUNCTION sanction_content(text, uuid, text, text, timestamptz)
    TO authenticated, service_role;

CREATE OR REPLACE FUNCTION restore_content(target_type text, target_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    restored uuid;
    place    uuid;
BEGIN
    PERFORM @schema@.require_signed_in();
    SELECT c.space_id INTO place FROM @schema@.lock_content(restore_content.target_type, restore_content.target_id) c;
    EXECUTE pg_catalog.format(
        'UPDATE @schema@.%I t SET state = $3, hidden_until = NULL, deleted_at = NULL
         WHERE t.id = $1 AND t.author_id = $2 AND t.state = ''deleted'' AND t.deleted_at > now() - interval ''1 day''
         RETURNING t.id', restore_content.target_type || 's')
        INTO restored USING restore_content.target_id, auth.uid(),
            @private@.unsanctioned_state(restore_content.target_type, restore_content.target_id, place);
    IF restored IS NULL THEN
        RETURN false;
    END IF;
    PERFORM @schema@.require_not_banned(place);
    -- A sanction that was imposed before still holds.
    UPDATE @schema@.sanctions s SET status = s.status
    WHERE s.target_id = restored AND s.status IN ('active', 'appealed');
    RETURN true;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION restore_content(text, uuid) IS
$$Restores a post, answer or comment that the caller deleted within the last day.

Held content stays held, and sanctions still apply.
Arguments:
- target_type: `post`, `answer` or `comment`.
- target_id: The id of that content.
Returns: False if the caller did not delete the content within the last day.
Errors:
- 22023: `target_type` has another value.
- 42501: The content does not exist, the thread is locked, or the caller has lost access or is blocked there.
Example:
-- As Ben:
SELECT delete_answer(:'answer');
SELECT restore_content('answer', :'answer');$$;
GRANT EXECUTE ON FUNCTION restore_content(text, uuid) TO authenticated;

CREATE OR REPLACE FUNCTION pin_post(post_id uuid, pinned boolean DEFAULT true) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.require_moderator_of_post(pin_post.post_id);
    UPDATE @schema@.posts p SET pinned_at = CASE WHEN pinned THEN now() END
    WHERE p.id = pin_post.post_id AND (p.pinned_at IS NULL) = pinned;
    RETURN FOUND;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION pin_post(uuid, boolean) IS
$$Pins a post above the others of its space, and returns whether that changed anything.
Arguments:
- post_id: The post.
- pinned: False unpins the post.
Errors:
- 42501: The post does not exist, or the caller does not moderate its space.
Example:
-- As Ada:
SELECT pin_post(:'question');$$;

CREATE OR REPLACE FUNCTION lock_thread(post_id uuid, locked boolean DEFAULT true) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.require_moderator_of_post(lock_thread.post_id);
    UPDATE @schema@.posts p SET locked_at = CASE WHEN locked THEN now() END
    WHERE p.id = lock_thread.post_id AND (p.locked_at IS NULL) = locked;
    RETURN FOUND;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION lock_thread(uuid, boolean) IS
$$Locks a post's thread, and returns whether that changed anything.

Only moderators can answer, comment, edit and restore in a locked thread.
Arguments:
- post_id: The post.
- locked: False unlocks the thread.
Errors:
- 42501: The post does not exist, or the caller does not moderate its space.
Example:
-- As Ada:
SELECT lock_thread(:'question');$$;
GRANT EXECUTE ON FUNCTION pin_post(uuid, boolean), lock_thread(uuid, boolean)
    TO authenticated, service_role;

CREATE OR REPLACE FUNCTION require_moderator_of_post(post_id uuid) RETURNS void
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM @schema@.posts p
                   WHERE p.id = require_moderator_of_post.post_id
                     AND @schema@.may_moderate(p.space_id)) THEN
        RAISE EXCEPTION 'there is no post % that you moderate', post_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'A moderator of its space does that.';
    END IF;
END;
$$;
COMMENT ON FUNCTION require_moderator_of_post(uuid) IS
    'Refuses (42501) a caller who does not moderate the space of a post. Stable. For other functions.';
CREATE OR REPLACE TRIGGER posts_record_staff_action
    AFTER UPDATE OF pinned_at, locked_at ON posts FOR EACH ROW
    WHEN ((OLD.pinned_at, OLD.locked_at) IS DISTINCT FROM (NEW.pinned_at, NEW.locked_at))
    EXECUTE FUNCTION record_staff_action('post');
