-- Triggers that notify people of comments, answers, sanctions and reports.

CREATE OR REPLACE FUNCTION tell(people uuid[], type text, payload jsonb, space_id uuid, by uuid)
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    person     uuid;
    recipients uuid[];
BEGIN
    IF tell.people IS NULL OR @schema@.is_shadow_banned(tell.by, tell.space_id) THEN
        RETURN;
    END IF;
    FOREACH person IN ARRAY array_remove(tell.people, tell.by) LOOP
        PERFORM FROM @schema@.blocks b WHERE b.blocker_id = person AND b.blocked_id = tell.by;
        IF NOT FOUND AND @private@.is_reader(person, tell.space_id) THEN
            recipients := recipients || person;
        END IF;
    END LOOP;
    IF recipients IS NOT NULL THEN
        PERFORM @private@.write_notifications(recipients, tell.type, tell.payload, tell.space_id);
    END IF;
END;
$$;
COMMENT ON FUNCTION tell(uuid[], text, jsonb, uuid, uuid) IS
    'Notifies people of what a person did in a space that they read, unless they blocked that person. Does nothing for a shadow-banned person. by: the person who acted. Volatile. For triggers.';

-- Only UPDATE triggers need this check, because the policies reject a new answer or comment under
-- hidden content.
CREATE OR REPLACE FUNCTION @private@.is_hidden_text(post_id uuid, answer_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM (SELECT p.state, p.hidden_until FROM @schema@.posts p WHERE p.id = post_id
                     UNION ALL
                     SELECT a.state, a.hidden_until FROM @schema@.answers a WHERE a.id = answer_id) AS t
        WHERE (t.state = 'published' OR (t.state IN ('quarantined', 'removed') AND t.hidden_until <= now())) IS NOT TRUE);
END;
$$;
COMMENT ON FUNCTION @private@.is_hidden_text(uuid, uuid) IS
    'Checks whether the post or the answer is deleted, removed, quarantined or held, so that texts on it are not announced. Stable. For triggers.';

CREATE OR REPLACE FUNCTION @private@.has_heard(person_id uuid, types text[], about jsonb)
RETURNS boolean
LANGUAGE plpgsql STABLE
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.notifications n WHERE n.profile_id = person_id AND n.payload @> about AND n.type = ANY (types));
END;
$$;
COMMENT ON FUNCTION @private@.has_heard(uuid, text[], jsonb) IS
    'Checks whether a person has a notification of these types, read or not, whose payload contains about. Stable. For triggers.';

CREATE OR REPLACE FUNCTION tell_of_comment() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    payload  CONSTANT jsonb := jsonb_build_object(
        'comment_id', NEW.id, 'post_id', NEW.post_id, 'answer_id', NEW.answer_id, 'author_id', NEW.author_id);
    is_new   CONSTANT boolean := TG_OP = 'INSERT' OR OLD.state = 'held';
    answered uuid;
BEGIN
    IF NEW.state <> 'published' OR (TG_OP = 'UPDATE' AND @private@.is_hidden_text(NEW.post_id, NEW.answer_id)) THEN
        RETURN NULL;
    ELSIF is_new AND NEW.parent_id IS NOT NULL THEN
        SELECT c.author_id INTO answered FROM @schema@.comments c WHERE c.id = NEW.parent_id;
        PERFORM @schema@.tell(ARRAY[answered], 'comment.reply', payload, NEW.space_id, NEW.author_id);
    ELSIF is_new AND NEW.answer_id IS NOT NULL THEN
        SELECT a.author_id INTO answered FROM @schema@.answers a WHERE a.id = NEW.answer_id;
        PERFORM @schema@.tell(ARRAY[answered], 'answer.comment', payload, NEW.space_id, NEW.author_id);
    ELSIF is_new THEN
        SELECT p.author_id INTO answered FROM @schema@.posts p WHERE p.id = NEW.post_id;
        PERFORM @schema@.tell(ARRAY[answered], 'post.comment', payload, NEW.space_id, NEW.author_id);
    END IF;
    -- One notification for one comment.
    IF NEW.mentions <> '{}' THEN
        PERFORM @schema@.tell(array_agg(mentioned), 'comment.mention', payload, NEW.space_id, NEW.author_id)
        FROM unnest(NEW.mentions) AS mentioned
        WHERE mentioned IS DISTINCT FROM answered AND (is_new OR mentioned <> ALL (OLD.mentions))
          AND (TG_OP = 'INSERT'
               OR NOT @private@.has_heard(mentioned, @private@.content_news_types(), jsonb_build_object('comment_id', NEW.id)));
    END IF;
    PERFORM FROM @schema@.follows f WHERE f.post_id = NEW.post_id LIMIT 1;
    IF is_new AND FOUND THEN
        PERFORM @private@.tell_followers('post.comment', payload, NEW.space_id, NEW.mentions || answered);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION tell_of_comment() IS
    'Trigger: notifies people of a published comment: the author of the answered text (comment.reply, answer.comment or post.comment), the people it mentions (comment.mention) and the followers of the post (post.comment).';
CREATE OR REPLACE TRIGGER comments_tell
    AFTER INSERT ON comments FOR EACH ROW EXECUTE FUNCTION tell_of_comment();
CREATE OR REPLACE TRIGGER comments_tell_again
    AFTER UPDATE OF state, body, mentions ON comments FOR EACH ROW
    WHEN (NEW.state = 'published' AND (OLD.state = 'held' OR OLD.mentions <> NEW.mentions))
    EXECUTE FUNCTION tell_of_comment();

CREATE OR REPLACE FUNCTION tell_of_answer() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    payload CONSTANT jsonb := pg_catalog.jsonb_build_object(
        'answer_id', NEW.id, 'post_id', NEW.question_id, 'author_id', NEW.author_id);
    asker   uuid;
BEGIN
    IF TG_OP = 'UPDATE' AND @private@.is_hidden_text(NEW.question_id, NULL) THEN
        RETURN NULL;
    ELSIF TG_ARGV[0] = 'answer.accepted' THEN
        PERFORM @schema@.tell(ARRAY[NEW.author_id], 'answer.accepted', payload, NEW.space_id, auth.uid())
        WHERE NOT @private@.has_heard(NEW.author_id, '{answer.accepted}', jsonb_build_object('answer_id', NEW.id));
    ELSE
        SELECT p.author_id INTO asker FROM @schema@.posts p WHERE p.id = NEW.question_id;
        PERFORM @schema@.tell(ARRAY[asker], 'question.answer', payload, NEW.space_id, NEW.author_id);
        PERFORM @private@.tell_followers('question.answer', payload, NEW.space_id, ARRAY[asker]);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION tell_of_answer() IS
    'Trigger: notifies of a published answer the person who asked and the followers of the question (question.answer), and of its acceptance its author (answer.accepted). Argument: which of the two.';
CREATE OR REPLACE TRIGGER answers_tell
    AFTER INSERT ON answers FOR EACH ROW WHEN (NEW.state = 'published')
    EXECUTE FUNCTION tell_of_answer('question.answer');
CREATE OR REPLACE TRIGGER answers_tell_approved
    AFTER UPDATE OF state ON answers FOR EACH ROW
    WHEN (OLD.state = 'held' AND NEW.state = 'published')
    EXECUTE FUNCTION tell_of_answer('question.answer');
CREATE OR REPLACE TRIGGER answers_tell_accepted
    AFTER UPDATE OF is_accepted ON answers FOR EACH ROW
    WHEN (NEW.is_accepted AND NOT OLD.is_accepted)
    EXECUTE FUNCTION tell_of_answer('answer.accepted');

CREATE OR REPLACE FUNCTION tell_of_sanction() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- Anybody can found a space, and could otherwise send unlimited mail to a stranger by banning them from it.
    PERFORM FROM @schema@.space_members m
    WHERE m.space_id = NEW.space_id AND m.profile_id = NEW.profile_id AND m.status <> 'pending' AND m.joined_at <= NEW.created_at;
    IF NOT coalesce(NEW.was_member, NEW.space_id IS NULL OR FOUND) THEN
        RETURN NULL;
    END IF;
    PERFORM @schema@.notify(NEW.profile_id, TG_ARGV[0],
        pg_catalog.jsonb_build_object('sanction_id', NEW.id, 'type', NEW.type,
                                      'target_type', NEW.target_type, 'target_id', NEW.target_id),
        NEW.space_id);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION tell_of_sanction() IS
    'Trigger: a person learns of a sanction and of what became of an appeal, unless it is a shadow_ban or the person did not belong to its space when it began. Argument: the type of the notification.';
CREATE OR REPLACE TRIGGER sanctions_tell_imposed
    AFTER INSERT ON sanctions FOR EACH ROW WHEN (NEW.type <> 'shadow_ban' AND NEW.ended_at IS NULL)
    EXECUTE FUNCTION tell_of_sanction('sanction.imposed');
CREATE OR REPLACE TRIGGER sanctions_tell_reversed
    AFTER UPDATE OF status ON sanctions FOR EACH ROW
    WHEN (NEW.type <> 'shadow_ban' AND NEW.status = 'reversed' AND OLD.status <> 'reversed')
    EXECUTE FUNCTION tell_of_sanction('sanction.reversed');
CREATE OR REPLACE TRIGGER sanctions_tell_upheld
    AFTER UPDATE OF status ON sanctions FOR EACH ROW
    WHEN (NEW.type <> 'shadow_ban' AND OLD.status = 'appealed' AND NEW.status = 'active')
    EXECUTE FUNCTION tell_of_sanction('sanction.upheld');

CREATE OR REPLACE FUNCTION tell_of_report() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.notify(NEW.reporter_id, 'report.resolved',
        pg_catalog.jsonb_build_object('report_id', NEW.id, 'status', NEW.status), NEW.space_id);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION tell_of_report() IS
    'Trigger: notifies reporters of the decision (report.resolved).';
CREATE OR REPLACE TRIGGER reports_tell_resolved
    AFTER UPDATE OF status ON reports FOR EACH ROW
    WHEN (OLD.status IS DISTINCT FROM NEW.status AND NEW.status IN ('upheld', 'dismissed'))
    EXECUTE FUNCTION tell_of_report();
