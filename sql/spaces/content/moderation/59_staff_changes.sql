-- Logs the changes that staff make to other people's content, and to the parts of a workshop.
-- Members with a privilege such as edit count as staff here.
--
-- A consequence gets no entry, because that of its cause covers it: for example, the sessions that
-- are deleted with their workshop. The lists of columns exclude counters.

-- The trigger depth alone cannot identify a consequence, because staff also write through the
-- application's triggers. So each branch looks for the cause.
CREATE OR REPLACE FUNCTION @private@.is_consequence(kind text, before jsonb, after jsonb)
RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    is_nested CONSTANT boolean := pg_trigger_depth() > 1;
    person    CONSTANT uuid := after ->> 'profile_id';
    is_gone   boolean;
BEGIN
    CASE
        WHEN kind = 'post_tag' AND after IS NULL THEN
            RETURN NOT EXISTS (SELECT FROM @schema@.posts p WHERE p.id = (before ->> 'post_id')::uuid)
                OR NOT EXISTS (SELECT FROM @schema@.tags t WHERE t.id = (before ->> 'tag_id')::uuid)
                OR (is_nested AND EXISTS (SELECT FROM @schema@.tag_synonyms s
                                          WHERE s.synonym_tag_id = (before ->> 'tag_id')::uuid AND s.status = 'approved'));
        WHEN kind = 'question' AND after ->> 'accepted_answer_id' IS NULL THEN
            RETURN NOT EXISTS (SELECT FROM @schema@.answers a WHERE a.id = (before ->> 'accepted_answer_id')::uuid AND a.state = 'published');
        WHEN kind = 'material' AND after IS NULL THEN
            EXECUTE format('SELECT NOT EXISTS (SELECT FROM %s.%I o WHERE o.id = $1)', $name$@schema@$name$,
                           replace(before ->> 'owner_type', 'session', 'workshop_session') || 's')
                INTO is_gone USING (before ->> 'owner_id')::uuid;
            RETURN is_gone;
        WHEN kind = 'session_link' THEN
            RETURN NOT EXISTS (SELECT FROM @schema@.workshop_sessions s WHERE s.id = (before ->> 'session_id')::uuid);
        -- Triggers renumber the sessions, and move their links.
        WHEN kind = 'session' AND is_nested THEN
            RETURN after ->> 'meeting_link' IS NULL
               AND before - '{session_number,meeting_link,updated_at}'::text[] = after - '{session_number,meeting_link,updated_at}'::text[];
        WHEN kind = 'event_access' AND is_nested THEN
            RETURN EXISTS (SELECT FROM @schema@.events e
                           WHERE e.id = (after ->> 'event_id')::uuid AND num_nonnulls(e.meeting_link, e.recording_url) > 0);
        WHEN kind = 'enrollment' AND is_nested AND after ->> 'status' = 'dropped' THEN
            RETURN EXISTS (SELECT FROM @schema@.workshops w
                           WHERE w.id = (after ->> 'workshop_id')::uuid AND NOT @private@.has_access(person, w.space_id));
        -- The offer was taken back, the account was deleted, the event has ended, or the holder has lost access.
        WHEN kind = 'ticket' AND is_nested AND after ->> 'status' = 'cancelled' THEN
            RETURN before ->> 'status' = 'reserved' OR NOT EXISTS (SELECT FROM auth.users u WHERE u.id = person)
                OR EXISTS (SELECT FROM @schema@.events e WHERE e.id = (after ->> 'event_id')::uuid
                             AND (e.status IN ('completed', 'cancelled') OR NOT @private@.has_access(person, e.space_id)));
        ELSE
            RETURN false;
    END CASE;
END;
$$;
COMMENT ON FUNCTION @private@.is_consequence(text, jsonb, jsonb) IS
    'Internal. Checks whether a trigger of the module or a foreign key has changed a row. kind: the entity_type. Stable.';

CREATE OR REPLACE FUNCTION @private@.record_staff_change() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET timezone = 'UTC' AS $$
#variable_conflict use_variable
DECLARE
    entity jsonb;
    change jsonb;
    space  uuid;
BEGIN
    -- The tags and the accepted answer of a post belong to its author.
    IF TG_ARGV[0] IN ('post_tag', 'question') THEN
        PERFORM FROM @schema@.posts p WHERE p.id = coalesce(NEW.post_id, OLD.post_id) AND p.author_id = auth.uid();
        IF FOUND THEN
            RETURN NULL;
        END IF;
    END IF;
    -- The entry of an erasure's own redaction would contain the name that it removes.
    IF @private@.is_erasing() THEN
        RETURN NULL;
    END IF;

    entity := coalesce(to_jsonb(NEW), to_jsonb(OLD));
    IF TG_ARGV[0] IN ('ticket', 'ticket_type', 'coupon', 'event_access') THEN
        SELECT e.space_id INTO space FROM @schema@.events e WHERE e.id = (entity ->> 'event_id')::uuid;
    ELSIF TG_ARGV[0] IN ('session', 'session_link', 'enrollment', 'assignment') THEN
        SELECT w.space_id INTO space FROM @schema@.workshops w WHERE w.id = (entity ->> 'workshop_id')::uuid;
    ELSIF TG_ARGV[0] = 'submission' THEN
        SELECT w.space_id INTO space FROM @schema@.assignments a JOIN @schema@.workshops w ON w.id = a.workshop_id
        WHERE a.id = NEW.assignment_id;
    ELSIF TG_ARGV[0] = 'post_version' THEN
        SELECT p.space_id INTO space FROM @schema@.posts p WHERE p.id = OLD.post_id;
    ELSE
        space := entity ->> 'space_id';
    END IF;
    -- space is NULL if the row's parent was deleted.
    PERFORM FROM @schema@.spaces s WHERE s.id = space;
    IF (TG_OP = 'DELETE' AND NOT FOUND) OR @private@.is_consequence(TG_ARGV[0], to_jsonb(OLD), to_jsonb(NEW)) THEN
        RETURN NULL;
    END IF;

    change := @private@.describe_change(to_jsonb(OLD), to_jsonb(NEW), TG_ARGV[1:]);
    IF change IS NULL THEN
        RETURN NULL;
    END IF;
    INSERT INTO @schema@.audit_logs (space_id, actor_id, actor_role, entity_type, entity_id, action, metadata)
    VALUES (space, auth.uid(), @schema@.actor_role(space), TG_ARGV[0],
            (entity ->> CASE TG_ARGV[0] WHEN 'post_tag' THEN 'post_id' WHEN 'question' THEN 'post_id' WHEN 'post_version' THEN 'post_id'
                                        WHEN 'session_link' THEN 'session_id' WHEN 'event_access' THEN 'event_id' ELSE 'id' END)::uuid,
            lower(TG_OP), change);

    -- An erasure removes the entries of an entity_id from all logs. A client can choose the id of an
    -- answer, even a moderator's id. So the texts get an entry of their own, with a random one.
    IF TG_ARGV[0] = 'answer' THEN
        INSERT INTO @schema@.audit_logs (space_id, actor_id, actor_role, entity_type, entity_id, action, metadata)
        VALUES (space, auth.uid(), @schema@.actor_role(space), 'answer_text', gen_random_uuid(), lower(TG_OP),
                jsonb_build_object('old', jsonb_build_object('body', OLD.body), 'new', jsonb_build_object('body', NEW.body),
                                   'answer_id', NEW.id, 'edited_author_id', NEW.author_id));
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.record_staff_change() IS
    'Internal. Trigger: logs a change in the chain of the space to which the row or its parent belongs. Arguments: the entity_type, then columns whose values are recorded as null.';

-- post_versions has the texts of a post. An answer has no versions, so a second entry has both texts.
CREATE OR REPLACE TRIGGER posts_record_staff_change
    AFTER UPDATE OF title, body, content, template_id ON posts
    FOR EACH ROW WHEN ((NEW.author_id = auth.uid()) IS NOT TRUE
                       -- The foreign key clears template_id when the template is deleted.
                       AND (pg_trigger_depth() = 0 OR NEW.template_id IS NOT NULL
                            OR (OLD.title, OLD.body, OLD.content)
                               <> (NEW.title, NEW.body, NEW.content)))
    EXECUTE FUNCTION @private@.record_staff_change('post', 'title', 'body', 'content');
CREATE OR REPLACE TRIGGER post_versions_record_staff_change
    AFTER DELETE ON post_versions
    FOR EACH ROW
    EXECUTE FUNCTION @private@.record_staff_change(
        'post_version', 'content', 'metadata', 'created_by');
CREATE OR REPLACE TRIGGER answers_record_staff_change
    AFTER UPDATE OF body ON answers
    FOR EACH ROW WHEN ((NEW.author_id = auth.uid()) IS NOT TRUE)
    EXECUTE FUNCTION @private@.record_staff_change('answer', 'body');
CREATE OR REPLACE TRIGGER comments_record_staff_change
    AFTER UPDATE OF parent_id ON comments
    FOR EACH ROW
    EXECUTE FUNCTION @private@.record_staff_change('comment', 'body');
CREATE OR REPLACE TRIGGER questions_record_staff_change
    AFTER UPDATE OF accepted_answer_id ON questions
    FOR EACH ROW
    EXECUTE FUNCTION @private@.record_staff_change('question');
-- The server's imports of tags and tagged posts write no entries.
CREATE OR REPLACE TRIGGER post_tags_record_staff_change
    AFTER INSERT OR DELETE ON post_tags
    FOR EACH ROW WHEN (auth.uid() IS NOT NULL)
    EXECUTE FUNCTION @private@.record_staff_change('post_tag');
CREATE OR REPLACE TRIGGER tags_record_staff_change
    AFTER INSERT OR DELETE OR UPDATE OF name, description ON tags
    FOR EACH ROW WHEN (auth.uid() IS NOT NULL)
    EXECUTE FUNCTION @private@.record_staff_change('tag');

CREATE OR REPLACE TRIGGER workshop_sessions_record_staff_change
    AFTER INSERT OR UPDATE OR DELETE ON workshop_sessions
    FOR EACH ROW
    EXECUTE FUNCTION @private@.record_staff_change('session', 'meeting_link');
CREATE OR REPLACE TRIGGER workshop_session_links_record_staff_change
    AFTER DELETE ON workshop_session_links
    FOR EACH ROW
    EXECUTE FUNCTION @private@.record_staff_change('session_link', 'meeting_link');
CREATE OR REPLACE TRIGGER assignments_record_staff_change
    AFTER INSERT OR UPDATE OR DELETE ON assignments
    FOR EACH ROW
    EXECUTE FUNCTION @private@.record_staff_change('assignment');
CREATE OR REPLACE TRIGGER materials_record_staff_change
    AFTER INSERT OR UPDATE OR DELETE ON materials
    FOR EACH ROW
    EXECUTE FUNCTION @private@.record_staff_change('material');
-- These entries do not identify the participant, whose attendance is anonymized after 24 months.
CREATE OR REPLACE TRIGGER workshop_enrollments_record_staff_change
    AFTER UPDATE OF status, progress, feedback_score ON workshop_enrollments
    FOR EACH ROW WHEN ((NEW.profile_id = auth.uid()) IS NOT TRUE)
    EXECUTE FUNCTION @private@.record_staff_change('enrollment', 'profile_id');
CREATE OR REPLACE TRIGGER assignment_submissions_record_staff_change
    AFTER UPDATE OF status, grade, reviewed_at ON assignment_submissions
    FOR EACH ROW WHEN ((NEW.profile_id = auth.uid()) IS NOT TRUE)
    EXECUTE FUNCTION @private@.record_staff_change(
        'submission', 'profile_id', 'submission_url', 'feedback');

CREATE INDEX audit_logs_edited_author_idx ON audit_logs ((metadata ->> 'edited_author_id'))
    WHERE metadata ->> 'edited_author_id' IS NOT NULL;

-- A sealed entry cannot be redacted, so its texts are erased whole, through its random
-- entity_id. The entries are found by their own values, because they outlive the answer.
CREATE OR REPLACE FUNCTION @private@.erase_from_edits(person uuid, names text[], contacts text[])
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
BEGIN
    PERFORM community_core.erase_audit_subject(edited.id)
    FROM (SELECT l.entity_id FROM @schema@.audit_logs l WHERE l.metadata ->> 'edited_author_id' = person::text
          UNION
          SELECT l.entity_id FROM @schema@.audit_logs l
          WHERE l.actor_id = person AND l.metadata -> 'edited_author_id' IS NOT NULL
            AND l.metadata #>> '{new,body}' <> community_core.redact(l.metadata #>> '{new,body}', names, contacts, 'shared')
         ) AS edited (id);
END;
$$;
COMMENT ON FUNCTION @private@.erase_from_edits(uuid, text[], text[]) IS
    'Internal. Erases the logged texts of a person''s answers, and of answers into which the person wrote their own name or address. Volatile.';
