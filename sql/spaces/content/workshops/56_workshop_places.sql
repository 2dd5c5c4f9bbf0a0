-- Closes a workshop that is over, and notifies the enrolled people of changes.

CREATE OR REPLACE TRIGGER workshop_enrollments_note_guest
    AFTER INSERT ON workshop_enrollments FOR EACH ROW EXECUTE FUNCTION @private@.note_guest();

-- An AFTER trigger, so that an upsert of an existing enrolment passes.
CREATE OR REPLACE FUNCTION @private@.follow_enrollment() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    workshop CONSTANT @schema@.workshops := (SELECT w FROM @schema@.workshops w WHERE w.id = NEW.workshop_id);
BEGIN
    IF NEW.status = 'dropped' THEN
        PERFORM @private@.withdraw_news_to(NEW.profile_id, '{workshop.moved, workshop.link_changed, workshop.session_added, enrollment.dropped}',
                                           jsonb_build_object('workshop_id', workshop.id));
        IF NEW.profile_id IS DISTINCT FROM auth.uid() OR pg_trigger_depth() > 1 THEN
            PERFORM @schema@.notify(NEW.profile_id, 'enrollment.dropped', jsonb_build_object('workshop_id', workshop.id), workshop.space_id);
        END IF;
    -- The service imports past enrolments.
    ELSIF NOT community_core.is_service() THEN
        PERFORM @private@.lock_access(NEW.profile_id, workshop.space_id);
        PERFORM @private@.require_access(NEW.profile_id, workshop.space_id, 'Make the person a member first.');
        IF workshop.status <> 'published'
           OR (SELECT max(s.end_at) FROM @schema@.workshop_sessions s WHERE s.workshop_id = workshop.id) <= now() THEN
            RAISE EXCEPTION 'workshop % is over', workshop.id
                USING ERRCODE = 'check_violation', HINT = 'Enrol before its last session ends.';
        END IF;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.follow_enrollment() IS
    'Trigger: refuses (23514) a place after the last session or without access, and notifies a person who was dropped (enrollment.dropped).';
CREATE OR REPLACE TRIGGER workshop_enrollments_place
    AFTER INSERT ON workshop_enrollments FOR EACH ROW WHEN (NEW.status <> 'dropped')
    EXECUTE FUNCTION @private@.follow_enrollment();
CREATE OR REPLACE TRIGGER workshop_enrollments_place_change
    AFTER UPDATE OF status, progress ON workshop_enrollments FOR EACH ROW
    WHEN ((OLD.status = 'dropped') <> (NEW.status = 'dropped'))
    EXECUTE FUNCTION @private@.follow_enrollment();

CREATE OR REPLACE FUNCTION @private@.tell_enrolled(workshop workshops, type text,
                                                   details jsonb DEFAULT '{}') RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.notify_people(array_agg(e.profile_id), type,
        jsonb_build_object('workshop_id', workshop.id, 'title', workshop.title) || details, workshop.space_id)
    FROM @schema@.workshop_enrollments e WHERE e.workshop_id = workshop.id AND e.status <> 'dropped';
END;
$$;
COMMENT ON FUNCTION @private@.tell_enrolled(workshops, text, jsonb) IS
    'Notifies the people who hold a place in a workshop. details: further keys of the payload. Volatile. For triggers.';

CREATE OR REPLACE FUNCTION @private@.tell_of_session() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET timezone = 'UTC' AS $$
DECLARE
    session  @schema@.workshop_sessions;
    workshop @schema@.workshops;
    about    jsonb;
BEGIN
    IF TG_TABLE_NAME = 'workshop_session_links' THEN
        -- The first link of a new session is part of workshop.session_added.
        SELECT s.* INTO session FROM @schema@.workshop_sessions s
        WHERE s.id = coalesce(NEW.session_id, OLD.session_id) AND s.end_at > now()
          AND NEW.meeting_link IS DISTINCT FROM OLD.meeting_link AND (TG_OP <> 'INSERT' OR s.created_at <> now());
    ELSIF greatest(OLD.end_at, NEW.end_at) > now() THEN
        session := CASE TG_OP WHEN 'DELETE' THEN OLD ELSE NEW END;
    END IF;
    SELECT w.* INTO workshop FROM @schema@.workshops w WHERE w.id = session.workshop_id AND w.status = 'published';
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;
    about := jsonb_build_object('session_id', session.id);
    PERFORM @private@.withdraw_news(CASE TG_ARGV[0]
        WHEN 'workshop.moved' THEN '{workshop.moved, workshop.session_added}'
        WHEN 'workshop.session_cancelled' THEN '{workshop.moved, workshop.link_changed, workshop.session_added}'
        ELSE ARRAY[TG_ARGV[0]] END, about, workshop.space_id, '{email, push}');
    PERFORM @private@.tell_enrolled(workshop, TG_ARGV[0],
        about || jsonb_build_object('start_at', session.start_at, 'end_at', session.end_at, 'location', session.location));
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.tell_of_session() IS
    'Trigger: notifies the enrolled people of a change to a coming session, in place of the unsent news that it overrides. The payload has no link. Argument: the type of the notification.';
CREATE OR REPLACE TRIGGER workshop_sessions_tell_added
    AFTER INSERT ON workshop_sessions FOR EACH ROW
    EXECUTE FUNCTION @private@.tell_of_session('workshop.session_added');
CREATE OR REPLACE TRIGGER workshop_sessions_tell_moved
    AFTER UPDATE OF start_at, end_at, location ON workshop_sessions FOR EACH ROW
    WHEN ((OLD.start_at, OLD.end_at, OLD.location)
          IS DISTINCT FROM (NEW.start_at, NEW.end_at, NEW.location))
    EXECUTE FUNCTION @private@.tell_of_session('workshop.moved');
CREATE OR REPLACE TRIGGER workshop_sessions_tell_cancelled
    AFTER DELETE ON workshop_sessions FOR EACH ROW
    EXECUTE FUNCTION @private@.tell_of_session('workshop.session_cancelled');
CREATE OR REPLACE TRIGGER workshop_session_links_tell
    AFTER INSERT OR UPDATE OR DELETE ON workshop_session_links FOR EACH ROW
    EXECUTE FUNCTION @private@.tell_of_session('workshop.link_changed');

CREATE OR REPLACE FUNCTION @private@.tell_of_cancelled_workshop() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    workshop @schema@.workshops := CASE TG_OP WHEN 'DELETE' THEN OLD ELSE NEW END;
BEGIN
    IF TG_OP = 'DELETE' AND (SELECT max(s.end_at) FROM @schema@.workshop_sessions s WHERE s.workshop_id = OLD.id) <= now() THEN
        RETURN OLD;
    END IF;
    PERFORM @private@.withdraw_news('{workshop.moved, workshop.link_changed, workshop.session_added}',
                                    jsonb_build_object('workshop_id', workshop.id), NULL, '{email, push}');
    -- A notification outlives a deleted space only without its id.
    workshop.space_id := (SELECT s.id FROM @schema@.spaces s WHERE s.id = workshop.space_id);
    PERFORM @private@.tell_enrolled(workshop, 'workshop.cancelled');
    RETURN OLD;
END;
$$;
COMMENT ON FUNCTION @private@.tell_of_cancelled_workshop() IS
    'Trigger: notifies the enrolled people of a cancellation, or of a deletion before the end (workshop.cancelled), in place of unsent news of its sessions.';
CREATE OR REPLACE TRIGGER workshops_tell_cancelled
    AFTER UPDATE OF status ON workshops FOR EACH ROW
    WHEN (OLD.status = 'published' AND NEW.status = 'cancelled')
    EXECUTE FUNCTION @private@.tell_of_cancelled_workshop();
CREATE OR REPLACE TRIGGER workshops_tell_deleted
    BEFORE DELETE ON workshops FOR EACH ROW WHEN (OLD.status = 'published')
    EXECUTE FUNCTION @private@.tell_of_cancelled_workshop();
