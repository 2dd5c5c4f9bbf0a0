-- Reports of content, for staff to handle. All reports of one post, reply or review form one case.
-- Names and rules are the same as in module spaces.

CREATE TABLE reports (
    id               uuid        NOT NULL DEFAULT gen_random_uuid(),
    target_type      text        NOT NULL,
    target_id        uuid        NOT NULL,
    reported_id      uuid,
    reporter_id      uuid        DEFAULT auth.uid(),
    reason           text        NOT NULL,
    status           text        NOT NULL DEFAULT 'open',
    handled_by       uuid,
    handled_at       timestamptz,
    resolution_notes text,
    created_at       timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT reports_pkey PRIMARY KEY (id),
    CONSTRAINT reports_reported_id_fkey
        FOREIGN KEY (reported_id) REFERENCES auth.users (id) ON DELETE SET NULL,
    CONSTRAINT reports_reporter_id_fkey
        FOREIGN KEY (reporter_id) REFERENCES auth.users (id) ON DELETE SET NULL,
    CONSTRAINT reports_handled_by_fkey
        FOREIGN KEY (handled_by) REFERENCES auth.users (id) ON DELETE SET NULL,
    CONSTRAINT reports_target_type_check CHECK (target_type IN ('post', 'reply', 'review')),
    CONSTRAINT reports_reason_check CHECK (@private@.is_visible_text(reason, 10000)),
    CONSTRAINT reports_status_check CHECK (status IN ('open', 'claimed', 'upheld', 'dismissed')),
    CONSTRAINT reports_handled_check CHECK ((status = 'open') = (handled_at IS NULL)),
    CONSTRAINT reports_resolution_notes_check CHECK (char_length(resolution_notes) <= 10000)
);
COMMENT ON TABLE reports IS
    'Reports of content to staff. The reporter and staff read them, except staff who are reported themselves.';
COMMENT ON COLUMN reports.target_type IS
    'The kind of content: post, reply or review. A review is a row of resource_ratings.';
COMMENT ON COLUMN reports.reported_id IS 'The author, set by the database.';
COMMENT ON COLUMN reports.reporter_id IS 'NULL after the account is deleted.';
COMMENT ON COLUMN reports.status IS
    'One of: open; claimed, while staff review the report; upheld, if it was justified; dismissed, if it was not.';
SELECT community_core.create_value_rules('reports',
    '{"reason": "text 10000", "resolution_notes": "text 10000"}', quota => 'reports');
CREATE INDEX reports_queue_idx ON reports (created_at) WHERE status IN ('open', 'claimed');
CREATE INDEX reports_target_id_idx ON reports (target_id, target_type);
CREATE INDEX reports_reporter_id_idx ON reports (reporter_id, created_at);
CREATE INDEX reports_reported_id_idx ON reports (reported_id);
CREATE INDEX reports_handled_by_idx ON reports (handled_by) WHERE handled_by IS NOT NULL;
CREATE UNIQUE INDEX reports_once_key ON reports (reporter_id, target_type, target_id)
    WHERE status IN ('open', 'claimed');

CREATE TABLE report_evidence (
    report_id  uuid        NOT NULL,
    author     text        NOT NULL,
    content    jsonb       NOT NULL,
    created_at timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT report_evidence_pkey PRIMARY KEY (report_id),
    CONSTRAINT report_evidence_report_id_fkey
        FOREIGN KEY (report_id) REFERENCES reports (id) ON DELETE CASCADE
);
COMMENT ON TABLE report_evidence IS
    'The reported text as it was at the time of the report. It is kept for 12 months, even if its author edits it or deletes their account. Staff and the service read it.';
COMMENT ON COLUMN report_evidence.author IS
    'A pseudonym, the same for all evidence against one person.';
CREATE INDEX report_evidence_created_at_idx ON report_evidence (created_at);
CREATE POLICY report_evidence_select_staff ON report_evidence
    FOR SELECT TO authenticated
    USING ((SELECT is_staff())
           AND (SELECT r.reported_id IS DISTINCT FROM (SELECT @private@.caller_id()) FROM reports r
                WHERE r.id = report_id));

-- Runs with the caller's privileges, so that people can report only what they can read. Hidden and
-- missing content raise the same error.
CREATE OR REPLACE FUNCTION complete_report() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.reported_id := CASE NEW.target_type
        WHEN 'post' THEN (SELECT p.author_id FROM @schema@.community_posts p WHERE p.id = NEW.target_id)
        WHEN 'reply' THEN (SELECT r.author_id FROM @schema@.community_post_replies r WHERE r.id = NEW.target_id)
        WHEN 'review' THEN (SELECT r.user_id FROM @schema@.resource_ratings r WHERE r.id = NEW.target_id) END;
    IF NEW.reported_id IS NULL THEN
        RAISE EXCEPTION 'there is no % % that you can read', NEW.target_type, NEW.target_id
            USING ERRCODE = 'foreign_key_violation', HINT = 'Report content that you can read.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION complete_report() IS
    'Trigger: a report is about something that the reporter can read (23503), against its author.';
CREATE OR REPLACE TRIGGER reports_complete
    BEFORE INSERT ON reports FOR EACH ROW WHEN (NEW.target_type IN ('post', 'reply', 'review'))
    EXECUTE FUNCTION complete_report();

CREATE OR REPLACE FUNCTION keep_evidence() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @schema@.report_evidence (report_id, author, content)
    SELECT NEW.id, coalesce((SELECT e.author FROM @schema@.reports r JOIN @schema@.report_evidence e ON e.report_id = r.id
                             WHERE r.reported_id = NEW.reported_id LIMIT 1),
                            'person ' || left(gen_random_uuid()::text, 8)), written.content
    FROM (SELECT jsonb_build_object('title', @schema@.without_identity(p.title, NEW.reported_id, 'evidence'),
                                    'content', @schema@.without_identity(p.content, NEW.reported_id, 'evidence')) AS content
          FROM @schema@.community_posts p WHERE NEW.target_type = 'post' AND p.id = NEW.target_id
          UNION ALL
          SELECT jsonb_build_object('content', @schema@.without_identity(r.content, NEW.reported_id, 'evidence'))
          FROM @schema@.community_post_replies r WHERE NEW.target_type = 'reply' AND r.id = NEW.target_id
          UNION ALL
          SELECT jsonb_build_object('rating', r.rating, 'review', @schema@.without_identity(r.review, NEW.reported_id, 'evidence'))
          FROM @schema@.resource_ratings r WHERE NEW.target_type = 'review' AND r.id = NEW.target_id) AS written;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION keep_evidence() IS
    'Trigger: copies the reported text to report_evidence, under a pseudonym.';
CREATE OR REPLACE TRIGGER reports_keep_evidence
    AFTER INSERT ON reports FOR EACH ROW EXECUTE FUNCTION keep_evidence();
SELECT community_core.create_retention_policy('report_evidence', 'created_at', '12 months',
    'delete')
WHERE NOT community_core.has_retention_policy('report_evidence', 'delete_created_at');

-- When an account is deleted, the foreign key only sets reporter_id to NULL. This also erases the
-- reason that the person wrote.
CREATE OR REPLACE FUNCTION forget_reporter() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.reason := 'The reporter has left.';
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION forget_reporter() IS
    'Trigger: erases the person''s own texts from reports when the account is deleted. Reports and evidence stay.';
CREATE OR REPLACE TRIGGER reports_forget_reporter
    BEFORE UPDATE OF reporter_id ON reports
    FOR EACH ROW WHEN (OLD.reporter_id IS NOT NULL AND NEW.reporter_id IS NULL)
    EXECUTE FUNCTION forget_reporter();

CREATE POLICY reports_select_reporter_and_staff ON reports
    FOR SELECT TO authenticated
    USING (reporter_id = (SELECT @private@.caller_id())
           OR (reported_id IS DISTINCT FROM (SELECT @private@.caller_id()) AND (SELECT is_staff())));
CREATE POLICY reports_insert_own ON reports
    FOR INSERT TO authenticated
    WITH CHECK (reporter_id = (SELECT @private@.caller_id())
                OR community_core.refuse_other_person(tableoid, 'reporter_id'));
SELECT community_core.protect_columns('reports',
    immutable => '{target_type, target_id, reporter_id, reason}',
    server => '{reported_id, handled_by, handled_at, resolution_notes, created_at}',
    functions => '{"status": "resolve_report(report_id, resolution)"}');

CREATE OR REPLACE VIEW report_cases WITH (security_invoker = true) AS
SELECT r.target_type, r.target_id, r.reported_id, count(*) AS reports,
       min(r.created_at) AS first_reported_at,
       array_agg(DISTINCT r.reason) AS reasons, max(r.handled_by::text)::uuid AS claimed_by,
       (array_agg(r.id ORDER BY r.id))[1] AS report_id
FROM reports r
WHERE r.status IN ('open', 'claimed')
GROUP BY r.target_type, r.target_id, r.reported_id;
COMMENT ON VIEW report_cases IS
    'One row for each reported item with unresolved reports, which summarizes those that the caller may read. Pass its report_id to claim_report or resolve_report.';
GRANT SELECT ON report_cases TO authenticated, service_role;

CREATE OR REPLACE FUNCTION set_case_status(report_id uuid, status text, notes text) RETURNS reports
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    handled @schema@.reports;
BEGIN
    SELECT r.* INTO handled FROM @schema@.reports r WHERE r.id = set_case_status.report_id;
    PERFORM FROM @schema@.reports r
    WHERE r.target_id = handled.target_id AND r.target_type = handled.target_type
    ORDER BY r.id FOR NO KEY UPDATE;
    SELECT r.* INTO handled FROM @schema@.reports r WHERE r.id = set_case_status.report_id;
    IF NOT FOUND OR handled.reported_id = auth.uid() OR NOT @schema@.is_staff() THEN
        RAISE EXCEPTION 'there is no report % for you to handle', set_case_status.report_id
            USING ERRCODE = 'insufficient_privilege',
                  HINT = 'Staff handle reports, except those about themselves.';
    ELSIF handled.status IN ('upheld', 'dismissed') THEN
        RAISE EXCEPTION 'report % is % already', set_case_status.report_id, handled.status
            USING ERRCODE = 'check_violation', HINT = 'A case is resolved once. Look for open ones in report_cases.';
    ELSIF set_case_status.status = 'claimed' AND handled.handled_by <> auth.uid() THEN
        RAISE EXCEPTION 'report % is claimed by %', set_case_status.report_id, handled.handled_by
            USING ERRCODE = 'check_violation', HINT = 'Claim another report. All staff can resolve this one.';
    END IF;
    UPDATE @schema@.reports r
    SET status = set_case_status.status, handled_by = auth.uid(), handled_at = now(), resolution_notes = notes
    WHERE r.target_id = handled.target_id AND r.target_type = handled.target_type AND r.status IN ('open', 'claimed');
    SELECT r.* INTO handled FROM @schema@.reports r WHERE r.id = set_case_status.report_id;
    RETURN handled;
END;
$$;
COMMENT ON FUNCTION set_case_status(uuid, text, text) IS
    'Gives all open reports of one thing a status. Volatile. Errors: 23514 resolved, or claimed by another; 42501. For claim_report and resolve_report.';

CREATE OR REPLACE FUNCTION claim_report(report_id uuid) RETURNS reports
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT * FROM @schema@.set_case_status(report_id, 'claimed', NULL);
$$;
COMMENT ON FUNCTION claim_report(uuid) IS
$$Claims a case for the caller, so that other staff see who handles it, and returns the report.
Arguments:
- report_id: Any report of the case.
Errors:
- 23514: The case is resolved, or another person has claimed it.
- 42501: The report does not exist, the caller is not staff, or the case is about the caller.
Example:
-- As the service:
SELECT status FROM claim_report(:'report');$$;

CREATE OR REPLACE FUNCTION resolve_report(report_id uuid, resolution text, notes text DEFAULT NULL)
RETURNS reports
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF resolution NOT IN ('upheld', 'dismissed') OR resolution IS NULL THEN
        RAISE EXCEPTION 'a report cannot be resolved as "%"', resolution
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Resolve it as upheld or dismissed.';
    END IF;
    RETURN @schema@.set_case_status(report_id, resolution, notes);
END;
$$;
COMMENT ON FUNCTION resolve_report(uuid, text, text) IS
$$Ends a case with all its reports, and returns the report.

It hides no content. For that, call `delete_post` or `delete_reply`, or delete the rating.
Arguments:
- report_id: Any report of the case.
- resolution: `upheld` or `dismissed`.
- notes: The explanation, which the reporters read.
Errors:
- 22023: `resolution` has another value.
- 23514: The case is already resolved.
- 42501: The report does not exist, the caller is not staff, or the case is about the caller.
Example:
-- As the service:
SELECT status, resolution_notes FROM resolve_report(:'report', 'dismissed', 'It is a question');$$;
GRANT EXECUTE ON FUNCTION claim_report(uuid), resolve_report(uuid, text, text)
    TO authenticated, service_role;
