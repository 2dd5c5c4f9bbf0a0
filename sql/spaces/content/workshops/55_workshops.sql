-- Workshops of a space and their sessions.

CREATE TABLE workshops (
    id            uuid        NOT NULL DEFAULT gen_random_uuid(),
    space_id      uuid        NOT NULL,
    title         text        NOT NULL,
    description   text        NOT NULL DEFAULT '',
    curriculum    jsonb       NOT NULL DEFAULT '[]',
    prerequisites text        NOT NULL DEFAULT '',
    materials_url text,
    status        text        NOT NULL DEFAULT 'draft',
    created_at    timestamptz NOT NULL DEFAULT now(),
    updated_at    timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT workshops_pkey PRIMARY KEY (id),
    CONSTRAINT workshops_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT workshops_title_check CHECK (@private@.is_visible_text(title, 200)),
    CONSTRAINT workshops_description_check CHECK (char_length(description) <= 100000),
    CONSTRAINT workshops_status_check
        CHECK (status IN ('draft', 'published', 'completed', 'cancelled'))
);
COMMENT ON TABLE workshops IS
    'Courses in a space, which its moderators plan. Only moderators see a draft. Everybody who reads the space sees the others.';
COMMENT ON COLUMN workshops.curriculum IS 'The topics, as any JSON.';
COMMENT ON COLUMN workshops.status IS
    'draft, published, then completed or cancelled; see keep_lifecycle.';
SELECT community_core.create_value_rules('workshops',
    '{"title": "text 200", "description": "text 100000", "curriculum": "json 1000000", "prerequisites": "text 100000",
      "materials_url": "link"}', quota => 'listings');
CREATE INDEX workshops_space_id_idx ON workshops (space_id, status);

CREATE OR REPLACE FUNCTION keep_lifecycle() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- Everybody who reads the space sees a cancelled row.
    IF OLD.status = 'draft' AND NEW.status = 'cancelled' THEN
        RAISE EXCEPTION '% % is a draft, and cancelling it would publish it', TG_TABLE_NAME, NEW.id
            USING ERRCODE = 'check_violation', HINT = 'Delete the draft instead.';
    ELSIF NEW.status <> OLD.status
          AND (OLD.status, NEW.status) NOT IN (('draft', 'published'), ('published', 'completed'), ('published', 'cancelled')) THEN
        RAISE EXCEPTION '% % is % and does not become %', TG_TABLE_NAME, NEW.id, OLD.status, NEW.status
            USING ERRCODE = 'check_violation',
                  HINT = 'A draft is published; what is published is completed or cancelled; both are final.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_lifecycle() IS
    'Trigger of workshops and events: draft, published, then completed or cancelled; another move of the status is refused (23514).';
CREATE OR REPLACE TRIGGER workshops_keep_lifecycle
    BEFORE UPDATE OF status ON workshops FOR EACH ROW EXECUTE FUNCTION keep_lifecycle();
CREATE OR REPLACE TRIGGER workshops_record_staff_action
    AFTER INSERT OR UPDATE OR DELETE ON workshops FOR EACH ROW
    EXECUTE FUNCTION record_staff_action('workshop');
CREATE OR REPLACE TRIGGER workshops_record_truncate
    AFTER TRUNCATE ON workshops FOR EACH STATEMENT EXECUTE FUNCTION record_staff_action('workshop');

CREATE TABLE workshop_sessions (
    id             uuid        NOT NULL DEFAULT gen_random_uuid(),
    workshop_id    uuid        NOT NULL,
    session_number int         NOT NULL,
    start_at       timestamptz NOT NULL,
    end_at         timestamptz NOT NULL,
    location       text,
    meeting_link   text,
    created_at     timestamptz NOT NULL DEFAULT now(),
    updated_at     timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT workshop_sessions_pkey PRIMARY KEY (id),
    -- Deferrable, so that one statement can renumber the sessions.
    CONSTRAINT workshop_sessions_workshop_id_session_number_key
        UNIQUE (workshop_id, session_number) DEFERRABLE,
    CONSTRAINT workshop_sessions_workshop_id_fkey
        FOREIGN KEY (workshop_id) REFERENCES workshops (id) ON DELETE CASCADE,
    CONSTRAINT workshop_sessions_session_number_check CHECK (session_number > 0),
    CONSTRAINT workshop_sessions_end_at_check CHECK (end_at > start_at)
);
COMMENT ON TABLE workshop_sessions IS
    'Sessions of workshops, numbered from 1 without gaps in the order of planning.';
COMMENT ON COLUMN workshop_sessions.session_number IS
    'Given by the database, whatever a client sends; when a session is deleted, the later ones move up.';
COMMENT ON COLUMN workshop_sessions.meeting_link IS
    'The link to the online session. A trigger moves the value to workshop_session_links, which moderators and enrolled people read. Writing NULL keeps the stored link.';
SELECT community_core.create_value_rules('workshop_sessions',
    '{"location": "text 2000", "meeting_link": "link", "start_at": "finite", "end_at": "finite"}',
    quota => 'listings',
    checks => '{"workshop_sessions_end_at_check": "end_at must be after start_at"}');

-- The workshop's row is locked first, so that sessions planned side by side are numbered one after
-- the other.
CREATE OR REPLACE FUNCTION number_session() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM @schema@.workshops w WHERE w.id = NEW.workshop_id FOR NO KEY UPDATE;
    NEW.session_number := 1 + (SELECT coalesce(max(s.session_number), 0) FROM @schema@.workshop_sessions s
                               WHERE s.workshop_id = NEW.workshop_id);
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION number_session() IS
    'Trigger: a new session gets the number after the last of its workshop.';
CREATE OR REPLACE TRIGGER workshop_sessions_number_session
    BEFORE INSERT ON workshop_sessions FOR EACH ROW EXECUTE FUNCTION number_session();

CREATE OR REPLACE FUNCTION close_session_gap() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM @schema@.workshops w WHERE w.id = OLD.workshop_id FOR NO KEY UPDATE;
    UPDATE @schema@.workshop_sessions s SET session_number = numbered.place
    FROM (SELECT n.id, row_number() OVER (ORDER BY n.session_number) AS place
          FROM @schema@.workshop_sessions n WHERE n.workshop_id = OLD.workshop_id) AS numbered
    WHERE s.id = numbered.id AND s.session_number <> numbered.place;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION close_session_gap() IS
    'Trigger: after a session is deleted the later ones of its workshop move up.';
CREATE OR REPLACE TRIGGER workshop_sessions_close_gap
    AFTER DELETE ON workshop_sessions FOR EACH ROW EXECUTE FUNCTION close_session_gap();

CREATE OR REPLACE FUNCTION joinable_space_ids() RETURNS SETOF uuid
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT s.id FROM @schema@.readable_space_ids() AS s (id) WHERE @schema@.may_take_part(s.id);
$$;
COMMENT ON FUNCTION joinable_space_ids() IS
$$Returns the ids of the spaces in whose workshops and events the caller may take part, as `may_take_part` decides.
Errors: None.
Example:
-- As Cleo:
SELECT name FROM spaces WHERE id IN (SELECT joinable_space_ids());$$;
GRANT EXECUTE ON FUNCTION joinable_space_ids() TO authenticated, service_role;

CREATE OR REPLACE FUNCTION readable_workshop_ids() RETURNS SETOF uuid
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT w.id FROM @schema@.workshops w
    WHERE w.status <> 'draft' AND w.space_id = ANY (ARRAY(SELECT @schema@.readable_space_ids()))
    UNION
    SELECT w.id FROM @schema@.workshops w WHERE w.space_id = ANY (ARRAY(SELECT @schema@.moderated_space_ids()));
$$;
COMMENT ON FUNCTION readable_workshop_ids() IS
$$Returns the ids of the workshops in the spaces that the caller can read.

Only moderators get drafts.
Errors: None.
Example:
-- As a guest:
SELECT title FROM workshops WHERE id IN (SELECT readable_workshop_ids());$$;
GRANT EXECUTE ON FUNCTION readable_workshop_ids() TO anon, authenticated, service_role;

CREATE OR REPLACE FUNCTION moderated_workshop_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT w.id FROM @schema@.workshops w WHERE w.space_id = ANY (ARRAY(SELECT @schema@.moderated_space_ids()));
END;
$$;
COMMENT ON FUNCTION moderated_workshop_ids() IS
$$Returns the ids of the workshops in the spaces that the caller moderates.
Errors: None.
Example:
-- As Ada:
SELECT title FROM workshops WHERE id IN (SELECT moderated_workshop_ids());$$;
GRANT EXECUTE ON FUNCTION moderated_workshop_ids() TO authenticated, service_role;

CREATE OR REPLACE FUNCTION may_read_workshop(workshop_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.workshops w WHERE w.id = may_read_workshop.workshop_id);
END;
$$;
COMMENT ON FUNCTION may_read_workshop(uuid) IS
$$Checks whether the policies of `workshops` show a workshop to the caller.
Arguments:
- workshop_id: The workshop.
Errors: None.
Example:
-- As a guest:
SELECT may_read_workshop(:'workshop');$$;
GRANT EXECUTE ON FUNCTION may_read_workshop(uuid) TO anon, authenticated, service_role;

CREATE POLICY workshops_select_guest ON workshops
    FOR SELECT TO anon
    USING (status <> 'draft' AND community_core.memoized('may_read_space(uuid)', space_id));
CREATE POLICY workshops_select_reader ON workshops
    FOR SELECT TO authenticated
    USING ((status <> 'draft' AND community_core.memoized('may_read_space(uuid)', space_id))
           OR community_core.memoized('may_moderate(uuid)', space_id));
CREATE POLICY workshops_insert_moderator ON workshops
    FOR INSERT TO authenticated WITH CHECK (may_moderate(space_id)
                OR refuse_outsider(tableoid, 'space', space_id));
CREATE POLICY workshops_update_moderator ON workshops
    FOR UPDATE TO authenticated USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())));
CREATE POLICY workshops_delete_moderator ON workshops
    FOR DELETE TO authenticated
    USING (status = 'draft' AND space_id = ANY (ARRAY(SELECT moderated_space_ids())));
SELECT community_core.protect_columns('workshops', maintained => '{updated_at}',
    immutable => '{space_id}', server => '{created_at}', initial => '{status}');

CREATE POLICY workshop_sessions_select_guest ON workshop_sessions
    FOR SELECT TO anon USING (community_core.memoized('may_read_workshop(uuid)', workshop_id));
CREATE POLICY workshop_sessions_select_reader ON workshop_sessions
    FOR SELECT TO authenticated
    USING (community_core.memoized('may_read_workshop(uuid)', workshop_id));
CREATE POLICY workshop_sessions_insert_moderator ON workshop_sessions
    FOR INSERT TO authenticated
    WITH CHECK (workshop_id = ANY (ARRAY(SELECT moderated_workshop_ids()))
                OR refuse_outsider(tableoid, 'workshop', workshop_id));
CREATE POLICY workshop_sessions_update_moderator ON workshop_sessions
    FOR UPDATE TO authenticated USING (workshop_id = ANY (ARRAY(SELECT moderated_workshop_ids())));
CREATE POLICY workshop_sessions_delete_moderator ON workshop_sessions
    FOR DELETE TO authenticated USING (workshop_id = ANY (ARRAY(SELECT moderated_workshop_ids())));
SELECT community_core.protect_columns('workshop_sessions',
    maintained => '{session_number,updated_at}',
    immutable => '{workshop_id}', server => '{created_at}');
