-- Only moderators change the texts of a locked thread. Authors can still delete theirs.

CREATE OR REPLACE FUNCTION @private@.refuse_locked_change() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    thread uuid;
BEGIN
    IF auth.uid() IS NULL OR @private@.is_erasing() OR @schema@.is_staff() THEN
        RETURN NULL;
    END IF;
    CASE TG_TABLE_NAME
        WHEN 'posts' THEN thread := NEW.id;
        WHEN 'answers' THEN thread := NEW.question_id;
        WHEN 'comments' THEN thread := NEW.post_id;
    END CASE;
    -- require_open_thread does not judge a space that the caller cannot read.
    IF OLD.state = 'deleted' AND NOT @schema@.may_read_space(NEW.space_id) THEN
        RAISE EXCEPTION 'only members restore texts in space %', NEW.space_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Call join_space first.';
    END IF;
    PERFORM @schema@.require_open_thread(thread, NULL);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.refuse_locked_change() IS
    'Trigger: refuses (42501) a member who edits or restores a text in a locked thread, and a former member who restores one.';
CREATE OR REPLACE TRIGGER posts_refuse_locked_change
    AFTER UPDATE OF title, body, content, state ON posts FOR EACH ROW
    WHEN ((OLD.title, OLD.body, OLD.content) <> (NEW.title, NEW.body, NEW.content)
          OR (OLD.state = 'deleted' AND NEW.state <> 'deleted'))
    EXECUTE FUNCTION @private@.refuse_locked_change();
CREATE OR REPLACE TRIGGER answers_refuse_locked_change
    AFTER UPDATE OF body, state ON answers FOR EACH ROW
    WHEN (OLD.body <> NEW.body OR (OLD.state = 'deleted' AND NEW.state <> 'deleted'))
    EXECUTE FUNCTION @private@.refuse_locked_change();
CREATE OR REPLACE TRIGGER comments_refuse_locked_change
    AFTER UPDATE OF body, state ON comments FOR EACH ROW
    WHEN (OLD.body <> NEW.body OR (OLD.state = 'deleted' AND NEW.state <> 'deleted'))
    EXECUTE FUNCTION @private@.refuse_locked_change();
