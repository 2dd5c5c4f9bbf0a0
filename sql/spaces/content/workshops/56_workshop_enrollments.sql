-- Enrolments in workshops, with progress and feedback.

CREATE TABLE workshop_enrollments (
    id             uuid        NOT NULL DEFAULT gen_random_uuid(),
    workshop_id    uuid        NOT NULL,
    profile_id     uuid                 DEFAULT auth.uid(),
    status         text        NOT NULL DEFAULT 'enrolled',
    progress       int         NOT NULL DEFAULT 0,
    feedback_score int,
    completed_at   timestamptz,
    created_at     timestamptz NOT NULL DEFAULT now(),
    updated_at     timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT workshop_enrollments_pkey PRIMARY KEY (id),
    CONSTRAINT workshop_enrollments_workshop_id_profile_id_key UNIQUE (workshop_id, profile_id),
    CONSTRAINT workshop_enrollments_workshop_id_fkey
        FOREIGN KEY (workshop_id) REFERENCES workshops (id) ON DELETE CASCADE,
    CONSTRAINT workshop_enrollments_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT workshop_enrollments_status_check
        CHECK (status IN ('enrolled', 'completed', 'dropped')),
    CONSTRAINT workshop_enrollments_progress_check CHECK (progress BETWEEN 0 AND 100),
    CONSTRAINT workshop_enrollments_completed_check CHECK (
        (status = 'completed') = (progress = 100)
        AND (status = 'completed') = (completed_at IS NOT NULL)),
    CONSTRAINT workshop_enrollments_feedback_score_check CHECK (feedback_score BETWEEN 1 AND 5)
);
COMMENT ON TABLE workshop_enrollments IS
    'Enrolments in workshops, one per person. The status completed, a progress of 100 and completed_at always come together.';
COMMENT ON COLUMN workshop_enrollments.profile_id IS
    'NULL once the person is deleted, or 24 months after the row last changed.';
COMMENT ON COLUMN workshop_enrollments.progress IS
    'The progress in percent. Setting it to 100 completes the enrolment, and lowering it again undoes that.';
COMMENT ON COLUMN workshop_enrollments.feedback_score IS
    'The participant''s rating, from 1 to 5. Only the participant can set it, once the workshop has begun.';
SELECT community_core.create_value_rules('workshop_enrollments');
CREATE INDEX workshop_enrollments_profile_id_idx ON workshop_enrollments (profile_id, status);
CREATE INDEX workshop_enrollments_updated_at_idx ON workshop_enrollments (updated_at)
    WHERE profile_id IS NOT NULL;

CREATE OR REPLACE FUNCTION settle_enrollment() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    is_new CONSTANT boolean := TG_OP = 'INSERT';
BEGIN
    IF is_new OR (NEW.status = 'enrolled' AND OLD.status = 'dropped') THEN
        IF NOT @private@.may_enroll(NEW.workshop_id) AND NOT community_core.is_service() THEN
            RAISE EXCEPTION 'workshop % is not open to you', NEW.workshop_id
                USING ERRCODE = 'insufficient_privilege', HINT = 'Look for published ones in workshops.';
        END IF;
        -- Locks the workshop until the enrolment commits, so that it cannot be cancelled meanwhile.
        -- Under a shared lock, two enrolments would deadlock if each then updated the workshop, as a rollup does.
        PERFORM FROM @schema@.workshops w
        WHERE w.id = NEW.workshop_id AND (w.status = 'published' OR (w.status = 'completed' AND community_core.is_service()))
        FOR NO KEY UPDATE;
        IF NOT FOUND THEN
            RAISE EXCEPTION 'workshop % takes no participants', NEW.workshop_id
                USING ERRCODE = 'check_violation', HINT = 'A workshop is open while it is published.';
        END IF;
    END IF;
    IF is_new OR NEW.progress IS DISTINCT FROM OLD.progress THEN
        IF NEW.progress = 100 THEN
            NEW.status := 'completed';
        ELSIF NOT is_new AND OLD.status = 'completed' THEN
            NEW.status := 'enrolled';
        END IF;
    END IF;
    NEW.completed_at := CASE NEW.status WHEN 'completed' THEN coalesce(OLD.completed_at, NEW.completed_at, now()) END;
    IF NEW.feedback_score IS NOT NULL AND (is_new OR NEW.feedback_score IS DISTINCT FROM OLD.feedback_score) THEN
        IF NEW.profile_id IS DISTINCT FROM auth.uid() AND NOT @schema@.is_staff() THEN
            RAISE EXCEPTION 'the feedback of enrolment % is the participant''s own', NEW.id
                USING ERRCODE = 'insufficient_privilege', HINT = 'Only participants can score a workshop.';
        END IF;
        IF NEW.status <> 'completed' AND NOT EXISTS (
               SELECT FROM @schema@.workshop_sessions s
               WHERE s.workshop_id = NEW.workshop_id AND s.start_at <= now()) THEN
            RAISE EXCEPTION 'workshop % has not begun', NEW.workshop_id
                USING ERRCODE = 'check_violation',
                      HINT = 'Feedback is given once the first session has begun or the workshop is completed.';
        END IF;
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION settle_enrollment() IS
    'Trigger: only a published workshop takes people, and a completed one those whom the server imports; a progress of 100 completes; feedback comes from the participant, once there was something to judge. Errors: 42501, 23514.';
CREATE OR REPLACE TRIGGER workshop_enrollments_settle
    BEFORE INSERT OR UPDATE ON workshop_enrollments FOR EACH ROW
    EXECUTE FUNCTION settle_enrollment();

CREATE OR REPLACE FUNCTION @private@.may_enroll(workshop_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.workshops w
                   WHERE w.id = workshop_id AND w.status = 'published' AND @schema@.may_take_part(w.space_id));
END;
$$;
COMMENT ON FUNCTION @private@.may_enroll(uuid) IS
    'Checks whether the caller may enrol in the workshop now. Stable. For policies.';
GRANT EXECUTE ON FUNCTION @private@.may_enroll(uuid) TO authenticated;

CREATE OR REPLACE FUNCTION my_workshop_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT e.workshop_id FROM @schema@.workshop_enrollments e
    JOIN @schema@.workshops w ON w.id = e.workshop_id
    WHERE e.profile_id = (SELECT auth.uid()) AND e.status <> 'dropped'
      AND @schema@.may_take_part(w.space_id);
END;
$$;
COMMENT ON FUNCTION my_workshop_ids() IS
$$Returns the ids of the workshops that the caller is enrolled in or has completed, and may still take part in.
Errors: None.
Example:
-- As Ben:
SELECT title FROM workshops WHERE id IN (SELECT my_workshop_ids());$$;
CREATE OR REPLACE FUNCTION joinable_workshop_ids() RETURNS SETOF uuid
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT w.id FROM @schema@.workshops w
    WHERE w.status = 'published' AND w.space_id = ANY (ARRAY(SELECT @schema@.joinable_space_ids()));
$$;
COMMENT ON FUNCTION joinable_workshop_ids() IS
$$Returns the ids of the published workshops in the spaces where the caller may take part.
Errors: None.
Example:
-- As Cleo:
SELECT title FROM workshops WHERE id IN (SELECT joinable_workshop_ids());$$;
GRANT EXECUTE ON FUNCTION my_workshop_ids(), joinable_workshop_ids() TO authenticated, service_role;

CREATE POLICY workshop_enrollments_select_party ON workshop_enrollments
    FOR SELECT TO authenticated
    USING (profile_id = (SELECT auth.uid())
           OR workshop_id = ANY (ARRAY(SELECT moderated_workshop_ids())));
CREATE POLICY workshop_enrollments_insert_own ON workshop_enrollments
    FOR INSERT TO authenticated
    WITH CHECK ((profile_id = (SELECT auth.uid())
                 OR community_core.refuse_other_person(tableoid, 'profile_id'))
                AND @private@.may_enroll(workshop_id));
CREATE POLICY workshop_enrollments_update_party ON workshop_enrollments
    FOR UPDATE TO authenticated
    USING ((profile_id = (SELECT auth.uid()) AND (SELECT @private@.require_account()))
           OR workshop_id = ANY (ARRAY(SELECT moderated_workshop_ids())));
SELECT community_core.protect_columns('workshop_enrollments', maintained => '{updated_at}',
    immutable => '{workshop_id,profile_id}', server => '{completed_at,created_at}',
    initial => '{status,progress,feedback_score}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON workshop_enrollments FOR EACH ROW
    EXECUTE FUNCTION provide_profile_of_row('profile_id');

CREATE TABLE workshop_session_links (
    session_id   uuid NOT NULL,
    workshop_id  uuid NOT NULL,
    meeting_link text NOT NULL,
    CONSTRAINT workshop_session_links_pkey PRIMARY KEY (session_id),
    CONSTRAINT workshop_session_links_session_id_fkey
        FOREIGN KEY (session_id) REFERENCES workshop_sessions (id) ON DELETE CASCADE
);
COMMENT ON TABLE workshop_session_links IS
    'Meeting links of the sessions of workshops, for the enrolled and the moderators. Written through workshop_sessions.meeting_link.';
SELECT community_core.create_value_rules('workshop_session_links', '{"meeting_link": "link"}');
CREATE POLICY workshop_session_links_select_party ON workshop_session_links
    FOR SELECT TO authenticated
    USING (workshop_id = ANY (ARRAY(SELECT my_workshop_ids()))
           OR workshop_id = ANY (ARRAY(SELECT moderated_workshop_ids())));
CREATE POLICY workshop_session_links_delete_moderator ON workshop_session_links
    FOR DELETE TO authenticated USING (workshop_id = ANY (ARRAY(SELECT moderated_workshop_ids())));

CREATE OR REPLACE FUNCTION move_session_link() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @schema@.workshop_session_links AS l (session_id, workshop_id, meeting_link)
    VALUES (NEW.id, NEW.workshop_id, NEW.meeting_link)
    ON CONFLICT (session_id) DO UPDATE SET meeting_link = excluded.meeting_link;
    UPDATE @schema@.workshop_sessions s SET meeting_link = NULL WHERE s.id = NEW.id;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION move_session_link() IS
    'Trigger: moves the link of a session to workshop_session_links.';
CREATE OR REPLACE TRIGGER workshop_sessions_move_link
    AFTER INSERT OR UPDATE OF meeting_link ON workshop_sessions FOR EACH ROW
    WHEN (NEW.meeting_link IS NOT NULL) EXECUTE FUNCTION move_session_link();
SELECT @private@.finish_adopted_rows('{workshop_sessions}');

CREATE OR REPLACE FUNCTION workshop_links(workshop_id uuid)
RETURNS TABLE (session_number int, meeting_link text)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT s.session_number, l.meeting_link
    FROM @schema@.workshop_sessions s LEFT JOIN @schema@.workshop_session_links l ON l.session_id = s.id
    WHERE s.workshop_id = workshop_links.workshop_id
      AND (s.workshop_id IN (SELECT @schema@.my_workshop_ids()) OR s.workshop_id IN (SELECT @schema@.moderated_workshop_ids()))
    ORDER BY s.session_number;
END;
$$;
COMMENT ON FUNCTION workshop_links(uuid) IS
$$Returns the meeting links of a workshop's sessions.

Only enrolled people and moderators get rows.
Arguments:
- workshop_id: The workshop.
Errors: None.
Example:
-- As Ben:
SELECT * FROM workshop_links(:'workshop');$$;
GRANT EXECUTE ON FUNCTION workshop_links(uuid) TO authenticated, service_role;

-- Attendance is anonymized after 24 months. An existing policy keeps the values that the owner gave
-- it.
SELECT community_core.create_retention_policy('workshop_enrollments', 'updated_at', '24 months',
    'anonymize', '{"profile_id": "NULL::uuid"}', condition => 'profile_id IS NOT NULL')
WHERE NOT community_core.has_retention_policy('workshop_enrollments', 'anonymize_updated_at');
