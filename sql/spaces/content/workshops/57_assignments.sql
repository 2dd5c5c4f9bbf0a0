-- Assignments of a workshop, the submissions of participants, and their grades.

CREATE TABLE assignments (
    id          uuid        NOT NULL DEFAULT gen_random_uuid(),
    workshop_id uuid        NOT NULL,
    title       text        NOT NULL,
    description text        NOT NULL DEFAULT '',
    due_at      timestamptz,
    rubric      jsonb       NOT NULL DEFAULT '{}',
    created_at  timestamptz NOT NULL DEFAULT now(),
    updated_at  timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT assignments_pkey PRIMARY KEY (id),
    CONSTRAINT assignments_workshop_id_fkey
        FOREIGN KEY (workshop_id) REFERENCES workshops (id) ON DELETE CASCADE,
    CONSTRAINT assignments_title_check CHECK (@private@.is_visible_text(title, 200))
);
COMMENT ON TABLE assignments IS
    'Assignments of workshops, with their due dates; read by the enrolled and the moderators.';
COMMENT ON COLUMN assignments.due_at IS 'Later submissions are marked late; NULL: none are.';
SELECT community_core.create_value_rules('assignments',
    '{"title": "text 200", "description": "text 100000", "rubric": "json", "due_at": "finite"}',
    quota => 'listings');
CREATE INDEX assignments_workshop_id_idx ON assignments (workshop_id, due_at);

CREATE TABLE assignment_submissions (
    id             uuid          NOT NULL DEFAULT gen_random_uuid(),
    assignment_id  uuid          NOT NULL,
    profile_id     uuid                   DEFAULT auth.uid(),
    submission_url text,
    status         text          NOT NULL DEFAULT 'submitted',
    is_late        boolean       NOT NULL DEFAULT false,
    grade          numeric(5, 2),
    feedback       text,
    submitted_at   timestamptz   NOT NULL DEFAULT now(),
    reviewed_at    timestamptz,
    CONSTRAINT assignment_submissions_pkey PRIMARY KEY (id),
    CONSTRAINT assignment_submissions_assignment_id_profile_id_key
        UNIQUE (assignment_id, profile_id),
    CONSTRAINT assignment_submissions_assignment_id_fkey
        FOREIGN KEY (assignment_id) REFERENCES assignments (id) ON DELETE CASCADE,
    CONSTRAINT assignment_submissions_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE CASCADE,
    CONSTRAINT assignment_submissions_submission_url_check CHECK (
        @private@.is_visible_text(submission_url, 2000)
        OR (submission_url IS NULL AND profile_id IS NULL)),
    CONSTRAINT assignment_submissions_status_check CHECK (status IN ('submitted', 'graded')),
    CONSTRAINT assignment_submissions_graded_check CHECK (
        (status = 'graded') = (grade IS NOT NULL)
        AND (status <> 'graded' OR reviewed_at IS NOT NULL)),
    CONSTRAINT assignment_submissions_grade_check CHECK (grade BETWEEN 0 AND 100),
    CONSTRAINT assignment_submissions_feedback_check CHECK (char_length(feedback) <= 10000)
);
COMMENT ON TABLE assignment_submissions IS
    'Submissions, one per person and assignment; seen by that person and the moderators. It can be replaced until it is graded.';
COMMENT ON COLUMN assignment_submissions.profile_id IS
    'The participant. It is set to NULL 24 months after the submission, together with the link and the feedback.';
COMMENT ON COLUMN assignment_submissions.is_late IS
    'True if it came after due_at; set by the database.';
COMMENT ON COLUMN assignment_submissions.grade IS 'Percent; given by grade_submission.';
SELECT community_core.create_value_rules('assignment_submissions',
    '{"submission_url": "link 2000", "grade": "finite", "feedback": "text 10000"}',
    checks => '{"assignment_submissions_submission_url_check": "submission_url must have a visible character"}');
CREATE INDEX assignment_submissions_profile_id_idx ON assignment_submissions (profile_id);
CREATE INDEX assignment_submissions_submitted_at_idx ON assignment_submissions (submitted_at)
    WHERE profile_id IS NOT NULL;
CREATE INDEX assignment_submissions_ungraded_idx
    ON assignment_submissions (assignment_id, submitted_at)
    WHERE status = 'submitted';

CREATE OR REPLACE FUNCTION receive_submission() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_OP = 'UPDATE' AND OLD.status = 'graded' THEN
        RAISE EXCEPTION 'submission % is graded and is not replaced', OLD.id
            USING ERRCODE = 'check_violation', HINT = 'Ask a moderator of the space.';
    END IF;
    IF TG_OP = 'INSERT' AND NEW.assignment_id <> ALL (ARRAY(SELECT @schema@.open_assignment_ids()))
       AND NOT community_core.is_service() THEN
        RAISE EXCEPTION 'assignment % is not open to you', NEW.assignment_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Enrol in its workshop first.';
    END IF;
    -- The server can import a time. protect_columns has reset that of a member.
    NEW.submitted_at := coalesce(CASE TG_OP WHEN 'INSERT' THEN NEW.submitted_at END, now());
    NEW.is_late := coalesce(NEW.submitted_at > (SELECT a.due_at FROM @schema@.assignments a WHERE a.id = NEW.assignment_id),
                            false);
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION receive_submission() IS
    'Trigger: sets submitted_at and is_late, and refuses to replace a graded submission (23514).';
CREATE OR REPLACE TRIGGER assignment_submissions_receive
    BEFORE INSERT ON assignment_submissions FOR EACH ROW EXECUTE FUNCTION receive_submission();
-- An UPDATE that clears submission_url anonymizes the row, and is not a new submission. Neither is
-- the change of is_late that a trigger makes when the assignment gets another due_at.
CREATE OR REPLACE TRIGGER assignment_submissions_receive_again
    BEFORE UPDATE OF submission_url, submitted_at, is_late ON assignment_submissions FOR EACH ROW
    WHEN (NEW.submission_url IS NOT NULL
          AND (pg_trigger_depth() = 0 OR OLD.submission_url IS DISTINCT FROM NEW.submission_url)
          AND (OLD.submission_url, OLD.submitted_at, OLD.is_late)
              IS DISTINCT FROM (NEW.submission_url, NEW.submitted_at, NEW.is_late))
    EXECUTE FUNCTION receive_submission();

CREATE OR REPLACE FUNCTION judge_lateness() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.assignment_submissions s SET is_late = coalesce(s.submitted_at > NEW.due_at, false)
    WHERE s.assignment_id = NEW.id AND s.is_late <> coalesce(s.submitted_at > NEW.due_at, false);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION judge_lateness() IS
    'Trigger: updates is_late of the submissions when due_at of the assignment changes.';
CREATE OR REPLACE TRIGGER assignments_judge_lateness
    AFTER UPDATE OF due_at ON assignments FOR EACH ROW WHEN (OLD.due_at IS DISTINCT FROM NEW.due_at)
    EXECUTE FUNCTION judge_lateness();

CREATE OR REPLACE FUNCTION open_assignment_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT a.id FROM @schema@.assignments a JOIN @schema@.workshops w ON w.id = a.workshop_id
    WHERE w.status = 'published' AND w.id = ANY (ARRAY(SELECT @schema@.my_workshop_ids()));
END;
$$;
COMMENT ON FUNCTION open_assignment_ids() IS
$$Returns the ids of the assignments in the published workshops that the caller is enrolled in.
Errors: None.
Example:
-- As Ben:
SELECT title FROM assignments WHERE id IN (SELECT open_assignment_ids());$$;
CREATE OR REPLACE FUNCTION moderated_assignment_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT a.id FROM @schema@.assignments a WHERE a.workshop_id = ANY (ARRAY(SELECT @schema@.moderated_workshop_ids()));
END;
$$;
COMMENT ON FUNCTION moderated_assignment_ids() IS
$$Returns the ids of the assignments in the workshops that the caller moderates.
Errors: None.
Example:
-- As Ada:
SELECT title FROM assignments WHERE id IN (SELECT moderated_assignment_ids());$$;
GRANT EXECUTE ON FUNCTION open_assignment_ids(), moderated_assignment_ids()
    TO authenticated, service_role;

CREATE POLICY assignments_select_enrolled ON assignments
    FOR SELECT TO authenticated
    USING (workshop_id = ANY (ARRAY(SELECT my_workshop_ids()))
           OR workshop_id = ANY (ARRAY(SELECT moderated_workshop_ids())));
CREATE POLICY assignments_insert_moderator ON assignments
    FOR INSERT TO authenticated
    WITH CHECK (workshop_id = ANY (ARRAY(SELECT moderated_workshop_ids()))
                OR refuse_outsider(tableoid, 'workshop', workshop_id));
CREATE POLICY assignments_update_moderator ON assignments
    FOR UPDATE TO authenticated USING (workshop_id = ANY (ARRAY(SELECT moderated_workshop_ids())));
CREATE POLICY assignments_delete_moderator ON assignments
    FOR DELETE TO authenticated USING (workshop_id = ANY (ARRAY(SELECT moderated_workshop_ids())));
SELECT community_core.protect_columns('assignments', maintained => '{updated_at}',
    immutable => '{workshop_id}', server => '{created_at}');

CREATE POLICY assignment_submissions_select_party ON assignment_submissions
    FOR SELECT TO authenticated
    USING (profile_id = (SELECT auth.uid())
           OR assignment_id = ANY (ARRAY(SELECT moderated_assignment_ids())));
CREATE POLICY assignment_submissions_insert_own ON assignment_submissions
    FOR INSERT TO authenticated
    WITH CHECK ((profile_id = (SELECT auth.uid())
                 OR community_core.refuse_other_person(tableoid, 'profile_id'))
                AND assignment_id = ANY (ARRAY(SELECT open_assignment_ids())));
CREATE POLICY assignment_submissions_update_own ON assignment_submissions
    FOR UPDATE TO authenticated
    USING (profile_id = (SELECT auth.uid())
           AND assignment_id = ANY (ARRAY(SELECT open_assignment_ids())));
SELECT community_core.protect_columns('assignment_submissions',
    immutable => '{assignment_id,profile_id}', server => '{is_late,submitted_at,reviewed_at}',
    functions => '{"status": "grade_submission(submission_id, grade)", "grade": "grade_submission(submission_id, grade)",
                   "feedback": "grade_submission(submission_id, grade, feedback)"}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON assignment_submissions FOR EACH ROW
    EXECUTE FUNCTION provide_profile_of_row('profile_id');

CREATE OR REPLACE FUNCTION grade_submission(submission_id uuid, grade numeric,
                                            feedback text DEFAULT NULL)
RETURNS assignment_submissions
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    submission @schema@.assignment_submissions;
    about      record;
BEGIN
    SELECT w.space_id, w.id AS workshop_id, a.title INTO about
    FROM @schema@.assignment_submissions s
    JOIN @schema@.assignments a ON a.id = s.assignment_id
    JOIN @schema@.workshops w ON w.id = a.workshop_id
    WHERE s.id = grade_submission.submission_id AND s.profile_id IS DISTINCT FROM auth.uid()
      AND @schema@.may_moderate(w.space_id);
    IF NOT FOUND THEN
        RAISE EXCEPTION 'submission % is not yours to grade', submission_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'A moderator of the space grades the work of others.';
    END IF;
    UPDATE @schema@.assignment_submissions s
    SET grade = grade_submission.grade, feedback = grade_submission.feedback, status = 'graded', reviewed_at = now()
    WHERE s.id = grade_submission.submission_id RETURNING s.* INTO submission;
    IF submission.profile_id IS NOT NULL THEN
        PERFORM @schema@.notify(submission.profile_id, 'assignment.graded',
            pg_catalog.jsonb_build_object('workshop_id', about.workshop_id, 'assignment_id', submission.assignment_id,
                                          'title', about.title), about.space_id);
    END IF;
    RETURN submission;
END;
$$;
COMMENT ON FUNCTION grade_submission(uuid, numeric, text) IS
$$Grades a submission, notifies its author, and returns the submission.

A second call replaces the grade and the feedback.
Arguments:
- submission_id: The submission.
- grade: The grade in percent, from 0 to 100.
- feedback: A text for the author, or NULL.
Errors:
- 23514: The grade is missing or out of range, or the feedback is too long.
- 42501: The submission does not exist or is the caller's own, or the caller does not moderate its space.
Example:
-- As Ada:
SELECT status, grade FROM grade_submission(:'submission', 87.5, 'A clean cut.');$$;
GRANT EXECUTE ON FUNCTION grade_submission(uuid, numeric, text) TO authenticated, service_role;

SELECT community_core.create_retention_policy('assignment_submissions', 'submitted_at', '24 months',
    'anonymize',
    '{"profile_id": "NULL::uuid", "submission_url": "NULL::text", "feedback": "NULL::text"}',
    condition => 'profile_id IS NOT NULL')
WHERE NOT community_core.has_retention_policy('assignment_submissions', 'anonymize_submitted_at');
