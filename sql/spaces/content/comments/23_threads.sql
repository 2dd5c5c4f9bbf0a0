-- Threads of comments: the path of each comment, and moving a comment with its replies.

-- Inserting a comment locks the post's key, moving one locks the post. So no answer is added below
-- a comment that is being moved. The function runs with the caller's rights, so comments that the
-- caller cannot read count as missing.
CREATE OR REPLACE FUNCTION admit_comment() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    author      uuid;
    locked_post uuid;
BEGIN
    SELECT p.space_id, p.author_id, CASE WHEN p.locked_at IS NOT NULL THEN p.id END INTO NEW.space_id, author, locked_post
    FROM @schema@.posts p WHERE p.id = NEW.post_id;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no post % that you can read', NEW.post_id
            USING ERRCODE = 'foreign_key_violation', HINT = 'Give the id of the post that the comment is on.';
    END IF;
    IF (NEW.author_id = auth.uid() AND @schema@.may_write_in(NEW.space_id)) IS NOT TRUE THEN
        PERFORM @schema@.require_writer(NEW.space_id, NEW.author_id);
    END IF;
    PERFORM @schema@.require_open_thread(locked_post, author);
    IF NEW.answer_id IS NOT NULL THEN
        SELECT a.author_id INTO author FROM @schema@.answers a WHERE a.id = NEW.answer_id;
        IF NOT FOUND THEN
            RAISE EXCEPTION 'there is no answer % that you can read', NEW.answer_id
                USING ERRCODE = 'foreign_key_violation', HINT = 'Leave answer_id out for a comment on the post itself.';
        END IF;
        PERFORM @schema@.require_open_thread(NULL, author);
    END IF;
    IF NEW.parent_id IS NOT NULL THEN
        SELECT c.author_id INTO author FROM @schema@.comments c WHERE c.id = NEW.parent_id AND c.post_id = NEW.post_id;
        IF NOT FOUND THEN
            RAISE EXCEPTION 'there is no comment % on post % that you can read', NEW.parent_id, NEW.post_id
                USING ERRCODE = 'foreign_key_violation', HINT = 'A comment answers a comment on the same post.';
        END IF;
        PERFORM @schema@.require_open_thread(NULL, author);
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION admit_comment() IS
    'Trigger: refuses a comment on what the caller cannot read (23503), by a caller who may not write there, below a locked post, or to a person who has blocked the caller (42501).';
CREATE OR REPLACE TRIGGER comments_admit
    BEFORE INSERT ON comments FOR EACH ROW EXECUTE FUNCTION admit_comment();

CREATE OR REPLACE FUNCTION refuse_blocked_author() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    IF NEW.author_id IS DISTINCT FROM auth.uid() THEN
        RETURN NULL;
    ELSIF TG_TABLE_NAME = 'answers' THEN
        PERFORM @schema@.require_open_thread(NULL, p.author_id) FROM @schema@.posts p WHERE p.id = NEW.question_id;
    ELSE
        PERFORM @schema@.require_open_thread(NULL, p.author_id) FROM @schema@.posts p WHERE p.id = NEW.post_id;
        PERFORM @schema@.require_open_thread(NULL, a.author_id) FROM @schema@.answers a WHERE a.id = NEW.answer_id;
        PERFORM @schema@.require_open_thread(NULL, c.author_id) FROM @schema@.comments c WHERE c.id = NEW.parent_id;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION refuse_blocked_author() IS
    'Trigger: refuses (42501) an author who replies, edits or restores below the text of a person who has blocked that author.';
-- Rejects a reply under an answer whose author has blocked the writer. admit_comment cannot check
-- that, because a reply inherits answer_id only after that trigger has run.
CREATE OR REPLACE TRIGGER comments_refuse_blocked_reply
    AFTER INSERT ON comments FOR EACH ROW
    WHEN (NEW.parent_id IS NOT NULL AND NEW.answer_id IS NOT NULL)
    EXECUTE FUNCTION refuse_blocked_author();
CREATE OR REPLACE TRIGGER comments_refuse_blocked_change
    AFTER UPDATE OF body, state ON comments FOR EACH ROW
    WHEN (OLD.body <> NEW.body OR (OLD.state = 'deleted' AND NEW.state <> 'deleted'))
    EXECUTE FUNCTION refuse_blocked_author();
CREATE OR REPLACE TRIGGER answers_refuse_blocked_change
    AFTER UPDATE OF body, state ON answers FOR EACH ROW
    WHEN (OLD.body <> NEW.body OR (OLD.state = 'deleted' AND NEW.state <> 'deleted'))
    EXECUTE FUNCTION refuse_blocked_author();

CREATE OR REPLACE FUNCTION place_comment() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    parent @schema@.comments;
BEGIN
    NEW.path := replace(NEW.id::text, '-', '');
    NEW.thread_root_id := NEW.id;
    IF NEW.parent_id IS NULL THEN
        RETURN NEW;
    END IF;
    PERFORM FROM @schema@.posts p WHERE p.id = NEW.post_id FOR KEY SHARE;
    -- An old snapshot can miss a move of the parent. The lock then raises 40001.
    IF current_setting('transaction_isolation') <> 'read committed' THEN
        PERFORM FROM @schema@.comments c WHERE c.id = NEW.parent_id FOR NO KEY UPDATE;
    END IF;
    SELECT c.* INTO parent FROM @schema@.comments c WHERE c.id = NEW.parent_id AND c.post_id = NEW.post_id;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no comment % on post %', NEW.parent_id, NEW.post_id
            USING ERRCODE = 'foreign_key_violation', HINT = 'A comment answers a comment on the same post.';
    ELSIF parent.state <> 'published'
          AND (parent.state IN ('quarantined', 'removed') AND parent.hidden_until <= now()) IS NOT TRUE THEN
        RAISE EXCEPTION 'comment % is %', NEW.parent_id, parent.state
            USING ERRCODE = 'check_violation', HINT = 'Only a published comment can be answered.';
    ELSIF NEW.answer_id IS NOT NULL AND NEW.answer_id IS DISTINCT FROM parent.answer_id THEN
        RAISE EXCEPTION 'comment % is not on answer %', NEW.parent_id, NEW.answer_id
            USING ERRCODE = 'check_violation', HINT = 'Leave answer_id out: it is the parent''s.';
    END IF;
    PERFORM @schema@.require_depth(length(parent.path) / 32 + 1);
    NEW.answer_id := parent.answer_id;
    NEW.thread_root_id := parent.thread_root_id;
    NEW.path := parent.path || NEW.path;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION place_comment() IS
    'Trigger: sets a new comment''s thread and path. Refuses an answer to a comment that is on another post, not published, or nested too deep.';

CREATE OR REPLACE FUNCTION require_depth(depth integer) RETURNS void
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF depth > community_core.spaces_setting('comment_depth') THEN
        RAISE EXCEPTION 'the comments would be nested % deep, more than %', depth,
                        community_core.spaces_setting('comment_depth')
            USING ERRCODE = 'check_violation',
                  HINT = 'Answer a comment further up; the limit is the setting community_core.spaces_comment_depth.';
    END IF;
END;
$$;
COMMENT ON FUNCTION require_depth(integer) IS
    'Refuses threads deeper than the setting community_core.spaces_comment_depth; for other functions. Stable. Errors: 23514. Example: SELECT require_depth(3)';
CREATE OR REPLACE TRIGGER comments_place
    BEFORE INSERT ON comments FOR EACH ROW EXECUTE FUNCTION place_comment();

CREATE OR REPLACE FUNCTION replace_comment() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    parent  @schema@.comments;
    deepest integer;
BEGIN
    PERFORM FROM @schema@.posts p WHERE p.id = NEW.post_id FOR UPDATE;
    SELECT c.* INTO parent FROM @schema@.comments c WHERE c.id = NEW.parent_id AND c.post_id = NEW.post_id;
    IF NEW.parent_id IS NOT NULL AND NOT FOUND THEN
        RAISE EXCEPTION 'there is no comment % on post %', NEW.parent_id, NEW.post_id
            USING ERRCODE = 'foreign_key_violation', HINT = 'A comment answers a comment on the same post.';
    ELSIF starts_with(parent.path, OLD.path) THEN
        RAISE EXCEPTION 'comment % cannot move below itself', NEW.id
            USING ERRCODE = 'check_violation', HINT = 'Move it below a comment that is not below this one.';
    END IF;
    SELECT max(length(c.path)) INTO deepest FROM @schema@.comments c
    WHERE c.post_id = NEW.post_id AND c.path >= OLD.path AND c.path < OLD.path || 'g';
    PERFORM @schema@.require_depth((coalesce(length(parent.path), 0) + deepest - length(OLD.path)) / 32 + 1);
    NEW.path := coalesce(parent.path, '') || right(OLD.path, 32);
    NEW.thread_root_id := coalesce(parent.thread_root_id, NEW.id);
    NEW.answer_id := CASE WHEN parent.id IS NULL THEN OLD.answer_id ELSE parent.answer_id END;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION replace_comment() IS
    'Trigger: a comment that gets another parent stands below it, and not below itself; it is on the answer that its parent is on.';
CREATE OR REPLACE TRIGGER comments_replace
    BEFORE UPDATE OF parent_id ON comments FOR EACH ROW
    WHEN (OLD.parent_id IS DISTINCT FROM NEW.parent_id) EXECUTE FUNCTION replace_comment();

-- Paths consist of hexadecimal digits, so all descendants sort between OLD.path and OLD.path ||
-- 'g'.
CREATE OR REPLACE FUNCTION take_answers_along() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.comments c
    SET path = NEW.path || substr(c.path, length(OLD.path) + 1), thread_root_id = NEW.thread_root_id,
        answer_id = NEW.answer_id
    WHERE c.post_id = NEW.post_id AND c.path > OLD.path AND c.path < OLD.path || 'g';
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION take_answers_along() IS 'Trigger: the answers below a comment move with it.';
CREATE OR REPLACE TRIGGER comments_take_answers_along
    AFTER UPDATE OF parent_id ON comments FOR EACH ROW
    WHEN (OLD.path <> NEW.path) EXECUTE FUNCTION take_answers_along();

CREATE OR REPLACE FUNCTION move_comment(comment_id uuid, parent_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- To who does not moderate it, a comment that is there is as one that is not.
    IF NOT EXISTS (SELECT FROM @schema@.comments c
                   WHERE c.id = move_comment.comment_id AND @schema@.may_moderate(c.space_id)) THEN
        RAISE EXCEPTION 'there is no comment % that you may move', move_comment.comment_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'A moderator of its space moves a comment.';
    END IF;
    PERFORM FROM @schema@.posts p
    WHERE p.id = (SELECT c.post_id FROM @schema@.comments c WHERE c.id = move_comment.comment_id) FOR UPDATE;
    UPDATE @schema@.comments c SET parent_id = move_comment.parent_id
    WHERE c.id = move_comment.comment_id AND c.parent_id IS DISTINCT FROM move_comment.parent_id;
    RETURN FOUND;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION move_comment(uuid, uuid) IS
$$Moves a comment with its replies within its post, and returns whether it moved.
Arguments:
- comment_id: The comment.
- parent_id: The new parent comment. NULL starts a new thread.
Errors:
- 23503: The parent is not a comment on the same post.
- 23514: The comment would be below itself, or too deep.
- 42501: The comment does not exist, or the caller does not moderate its space.
Example:
-- As Ada:
SELECT move_comment(:'reply', NULL);$$;
GRANT EXECUTE ON FUNCTION move_comment(uuid, uuid) TO authenticated, service_role;
