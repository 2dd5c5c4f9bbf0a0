-- Reports of content and people, with the reported text as evidence.

CREATE TABLE reports (
    id               uuid        NOT NULL DEFAULT uuid_v7(),
    space_id         uuid,
    target_type      text        NOT NULL,
    target_id        uuid        NOT NULL,
    reported_id      uuid,
    reporter_id      uuid                 DEFAULT auth.uid(),
    automatic        boolean     NOT NULL DEFAULT false,
    reason           text        NOT NULL,
    status           text        NOT NULL DEFAULT 'open',
    handled_by       uuid,
    handled_at       timestamptz,
    resolution_notes text,
    created_at       timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT reports_pkey PRIMARY KEY (id),
    CONSTRAINT reports_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT reports_reported_id_fkey
        FOREIGN KEY (reported_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT reports_reporter_id_fkey
        FOREIGN KEY (reporter_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT reports_handled_by_fkey
        FOREIGN KEY (handled_by) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT reports_target_type_check
        CHECK (target_type IN ('post', 'answer', 'comment', 'message', 'profile', 'event',
                               'space')),
    CONSTRAINT reports_reason_check CHECK (@private@.is_visible_text(reason, 10000)),
    CONSTRAINT reports_status_check CHECK (status IN ('open', 'claimed', 'upheld', 'dismissed')),
    CONSTRAINT reports_handled_check CHECK ((status = 'open') = (handled_at IS NULL)),
    CONSTRAINT reports_resolution_notes_check CHECK (char_length(resolution_notes) <= 10000)
);
COMMENT ON TABLE reports IS
    'Reports to the moderators, by people or by automod. All reports of one thing form one case and are resolved together. The reporter and the moderators read them, except moderators who are reported themselves.';
COMMENT ON COLUMN reports.target_type IS 'post, answer, comment, message, profile, event or space.';
COMMENT ON COLUMN reports.space_id IS
    'The space whose moderators handle the report, set by the database. NULL means that the site''s staff handle it, as for messages and spaces. The reporter of a profile may specify a space that the reported person belongs to.';
COMMENT ON COLUMN reports.reported_id IS
    'The author of the reported content, or the reported person; set by the database.';
COMMENT ON COLUMN reports.reporter_id IS
    'NULL after the account is deleted, and where automod reports.';
COMMENT ON COLUMN reports.automatic IS
    'True for a report by automod, which holds the text until the report is resolved.';
COMMENT ON COLUMN reports.status IS
    'One of: open; claimed, while a moderator reviews the report; upheld, if it was justified; dismissed, if it was not.';
SELECT community_core.create_value_rules('reports',
    '{"reason": "text 10000", "resolution_notes": "text 10000"}', quota => 'reports');
CREATE INDEX reports_queue_idx ON reports (space_id, id) WHERE status IN ('open', 'claimed');
CREATE INDEX reports_space_id_idx ON reports (space_id, created_at);
CREATE INDEX reports_target_id_idx ON reports (target_id, target_type);
CREATE INDEX reports_reporter_id_idx ON reports (reporter_id, created_at);
CREATE INDEX reports_reported_id_idx ON reports (reported_id);
CREATE INDEX reports_handled_by_idx ON reports (handled_by) WHERE handled_by IS NOT NULL;
CREATE UNIQUE INDEX reports_once_key ON reports (reporter_id, target_type, target_id)
    WHERE status IN ('open', 'claimed');

CREATE OR REPLACE FUNCTION content_of(target_type text, target_id uuid)
RETURNS TABLE (space_id uuid, author_id uuid, state text)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT p.space_id, p.author_id, p.state FROM @schema@.posts p
    WHERE content_of.target_type = 'post' AND p.id = content_of.target_id
    UNION ALL
    SELECT a.space_id, a.author_id, a.state FROM @schema@.answers a
    WHERE content_of.target_type = 'answer' AND a.id = content_of.target_id
    UNION ALL
    SELECT c.space_id, c.author_id, c.state FROM @schema@.comments c
    WHERE content_of.target_type = 'comment' AND c.id = content_of.target_id;
END;
$$;
COMMENT ON FUNCTION content_of(text, uuid) IS
    'Returns the space, the author and the state of a post, answer or comment; no row if there is none. Stable. For the functions of moderation.';

-- Runs with the caller's privileges, so that people can report only what they can read. Hidden and
-- missing content raise the same error.
CREATE OR REPLACE FUNCTION complete_report() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    named CONSTANT uuid := NEW.space_id;
BEGIN
    NEW.space_id := NULL;
    CASE NEW.target_type
        WHEN 'post' THEN
            SELECT p.space_id, p.author_id INTO NEW.space_id, NEW.reported_id FROM @schema@.posts p WHERE p.id = NEW.target_id;
        WHEN 'answer' THEN
            SELECT a.space_id, a.author_id INTO NEW.space_id, NEW.reported_id FROM @schema@.answers a WHERE a.id = NEW.target_id;
        WHEN 'comment' THEN
            SELECT c.space_id, c.author_id INTO NEW.space_id, NEW.reported_id FROM @schema@.comments c WHERE c.id = NEW.target_id;
        WHEN 'profile' THEN
            SELECT p.id INTO NEW.reported_id FROM @schema@.profiles p WHERE p.id = NEW.target_id;
        WHEN 'space' THEN
            SELECT NULL INTO NEW.reported_id FROM @schema@.spaces s WHERE s.id = NEW.target_id;
        WHEN 'event' THEN
            -- Events come with a later part of the module. FOUND is still false where it is absent.
            IF to_regclass('@schema@.events') IS NOT NULL THEN
                SELECT e.space_id, NULL INTO NEW.space_id, NEW.reported_id FROM @schema@.events e WHERE e.id = NEW.target_id;
            END IF;
        ELSE RETURN NEW;
    END CASE;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no % % that you can read', NEW.target_type, NEW.target_id
            USING ERRCODE = 'foreign_key_violation', HINT = 'Report content that you can read.';
    END IF;
    IF NEW.target_type = 'profile' THEN
        SELECT m.space_id INTO NEW.space_id FROM @schema@.space_members m
        WHERE m.space_id = named AND m.profile_id = NEW.target_id;
    END IF;
    PERFORM @schema@.require_not_banned(NEW.space_id);
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION complete_report() IS
    'Trigger: a report is about something that the reporter can read (23503), in its space and against its author. Refuses (42501) people who are banned there.';
CREATE OR REPLACE TRIGGER reports_complete
    BEFORE INSERT ON reports FOR EACH ROW WHEN (NEW.target_type <> 'message' AND NOT NEW.automatic)
    EXECUTE FUNCTION complete_report();
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON reports FOR EACH ROW EXECUTE FUNCTION provide_profile_of_row('reporter_id');

CREATE POLICY reports_select_reporter_and_moderators ON reports
    FOR SELECT TO authenticated
    USING (reporter_id = (SELECT auth.uid())
           OR (reported_id IS DISTINCT FROM (SELECT auth.uid())
               AND (space_id = ANY (ARRAY(SELECT moderated_space_ids())) OR (SELECT is_staff()))));
CREATE POLICY reports_insert_own ON reports
    FOR INSERT TO authenticated
    WITH CHECK (reporter_id = (SELECT auth.uid())
                OR community_core.refuse_other_person(tableoid, 'reporter_id'));
SELECT community_core.protect_columns('reports',
    immutable => '{space_id,target_type,target_id,reporter_id,reason}',
    server => '{reported_id,automatic,handled_by,handled_at,resolution_notes,created_at}',
    functions => '{"status": "resolve_report(report_id, resolution)"}');

CREATE OR REPLACE TRIGGER reports_record_staff_action
    AFTER DELETE OR UPDATE OF status, handled_by, resolution_notes ON reports FOR EACH ROW
    EXECUTE FUNCTION record_staff_action('report', 'reason');
CREATE OR REPLACE TRIGGER reports_record_truncate
    AFTER TRUNCATE ON reports FOR EACH STATEMENT EXECUTE FUNCTION record_staff_action('report');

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
    'The reported content as it was at the time of the report. It is kept for 12 months, even if its author changes it or leaves. For moderators and the service.';
COMMENT ON COLUMN report_evidence.author IS
    'A pseudonym, the same for all evidence against one person.';
CREATE INDEX report_evidence_created_at_idx ON report_evidence (created_at);
CREATE POLICY report_evidence_select_moderators ON report_evidence
    FOR SELECT TO authenticated
    USING (EXISTS (SELECT FROM reports r
                   WHERE r.id = report_id AND r.reported_id IS DISTINCT FROM (SELECT auth.uid())
                     AND (r.space_id = ANY (ARRAY(SELECT moderated_space_ids()))
                          OR (SELECT is_staff()))));

CREATE OR REPLACE FUNCTION keep_evidence() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    evidence jsonb;
    names    text[];
BEGIN
    CASE NEW.target_type
        WHEN 'post' THEN
            SELECT jsonb_build_object('title', p.title, 'body', p.body, 'content', p.content) INTO evidence
            FROM @schema@.posts p WHERE p.id = NEW.target_id AND p.space_id = NEW.space_id;
        WHEN 'answer' THEN
            SELECT jsonb_build_object('body', a.body) INTO evidence
            FROM @schema@.answers a WHERE a.id = NEW.target_id AND a.space_id = NEW.space_id;
        WHEN 'comment' THEN
            SELECT jsonb_build_object('body', c.body) INTO evidence
            FROM @schema@.comments c WHERE c.id = NEW.target_id AND c.space_id = NEW.space_id;
        WHEN 'message' THEN
            SELECT jsonb_build_object('body', m.body, 'attachments', m.attachments) INTO evidence
            FROM @schema@.direct_message_messages m WHERE m.id = NEW.target_id;
        -- Names are not copied as evidence. They are read from the profile and erased with the account.
        ELSE RETURN NULL;
    END CASE;
    -- Now, not when the account is deleted: until then its owner could take the words of the text for a name.
    SELECT p.display_name::text || @schema@.known_names(p.id) INTO names FROM @schema@.profiles p WHERE p.id = NEW.reported_id;
    INSERT INTO @schema@.report_evidence (report_id, author, content)
    SELECT NEW.id, coalesce((SELECT e.author FROM @schema@.reports r JOIN @schema@.report_evidence e ON e.report_id = r.id
                             WHERE r.reported_id = NEW.reported_id LIMIT 1),
                            'person ' || left(gen_random_uuid()::text, 8)),
           community_core.redact_document(evidence, names, @schema@.known_contacts(NEW.reported_id), 'evidence')
    WHERE evidence IS NOT NULL;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION keep_evidence() IS
    'Trigger: copies the reported text to report_evidence, under a pseudonym and without its author''s name, e-mail address and phone number.';
CREATE OR REPLACE TRIGGER reports_keep_evidence
    AFTER INSERT ON reports FOR EACH ROW EXECUTE FUNCTION keep_evidence();
SELECT community_core.create_retention_policy('report_evidence', 'created_at', '12 months',
    'delete')
WHERE NOT community_core.has_retention_policy('report_evidence', 'delete_created_at');
