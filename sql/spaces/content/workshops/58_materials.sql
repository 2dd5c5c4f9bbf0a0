-- Files and links of a space, a workshop, a session, an assignment or an event.

CREATE TABLE materials (
    id           uuid        NOT NULL DEFAULT gen_random_uuid(),
    owner_type   text        NOT NULL,
    owner_id     uuid        NOT NULL,
    space_id     uuid        NOT NULL,
    workshop_id  uuid,
    title        text        NOT NULL,
    description  text        NOT NULL DEFAULT '',
    storage_path text        NOT NULL,
    visibility   text        NOT NULL DEFAULT 'members',
    created_at   timestamptz NOT NULL DEFAULT now(),
    updated_at   timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT materials_pkey PRIMARY KEY (id),
    CONSTRAINT materials_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT materials_workshop_id_fkey
        FOREIGN KEY (workshop_id) REFERENCES workshops (id) ON DELETE CASCADE,
    CONSTRAINT materials_owner_type_check
        CHECK (owner_type IN ('space', 'workshop', 'session', 'assignment', 'event')),
    CONSTRAINT materials_workshop_check
        CHECK ((owner_type IN ('workshop', 'session', 'assignment')) = (workshop_id IS NOT NULL)),
    CONSTRAINT materials_title_check CHECK (@private@.is_visible_text(title, 200)),
    CONSTRAINT materials_storage_path_check CHECK (@private@.is_visible_text(storage_path, 2000)),
    CONSTRAINT materials_visibility_check CHECK (visibility IN ('public', 'members', 'enrolled')),
    -- Spaces have no enrolments.
    CONSTRAINT materials_enrolled_check CHECK (owner_type <> 'space' OR visibility <> 'enrolled')
);
COMMENT ON TABLE materials IS
    'Files and links of a space, workshop, session, assignment or event. Readers must be able to read that object, too. visibility public: all its readers; members: members of the space; enrolled: people enrolled in the workshop or with a ticket of the event.';
COMMENT ON COLUMN materials.owner_id IS
    'The id of the space, workshop, session, assignment or event that it belongs to and is deleted with.';
COMMENT ON COLUMN materials.space_id IS
    'The space of the object that it belongs to; set by the database.';
COMMENT ON COLUMN materials.workshop_id IS
    'The workshop of the object that it belongs to, if any; set by the database.';
COMMENT ON COLUMN materials.storage_path IS
    'A path in the file store, or an address; the database does not look into it.';
SELECT community_core.create_value_rules('materials',
    '{"title": "text 200", "description": "text 100000", "storage_path": "link 2000"}',
    quota => 'listings',
    checks => '{"materials_enrolled_check": "visibility must not be enrolled for a material of the whole space"}');
CREATE INDEX materials_owner_id_idx ON materials (owner_id, owner_type);
CREATE INDEX materials_space_id_idx ON materials (space_id);
CREATE INDEX materials_workshop_id_idx ON materials (workshop_id);

-- Locks the object that the material belongs to. Otherwise a concurrent DELETE of that object could
-- leave the material behind.
CREATE OR REPLACE FUNCTION settle_material() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.space_id := NULL;
    NEW.workshop_id := NULL;
    CASE NEW.owner_type
        WHEN 'space' THEN
            SELECT s.id INTO NEW.space_id FROM @schema@.spaces s WHERE s.id = NEW.owner_id FOR KEY SHARE;
        WHEN 'workshop' THEN
            SELECT w.space_id, w.id INTO NEW.space_id, NEW.workshop_id
            FROM @schema@.workshops w WHERE w.id = NEW.owner_id FOR KEY SHARE;
        WHEN 'session' THEN
            SELECT w.space_id, w.id INTO NEW.space_id, NEW.workshop_id
            FROM @schema@.workshop_sessions s JOIN @schema@.workshops w ON w.id = s.workshop_id
            WHERE s.id = NEW.owner_id FOR KEY SHARE;
        WHEN 'assignment' THEN
            SELECT w.space_id, w.id INTO NEW.space_id, NEW.workshop_id
            FROM @schema@.assignments a JOIN @schema@.workshops w ON w.id = a.workshop_id
            WHERE a.id = NEW.owner_id FOR KEY SHARE;
        WHEN 'event' THEN
            -- Events come with a later part of the module.
            IF pg_catalog.to_regclass('@schema@.events') IS NOT NULL THEN
                SELECT e.space_id INTO NEW.space_id FROM @schema@.events e WHERE e.id = NEW.owner_id FOR KEY SHARE;
            END IF;
        ELSE RETURN NEW;
    END CASE;
    -- The answer is the same for what is not there and for what the caller does not moderate.
    IF NEW.space_id IS NULL OR NOT @schema@.may_moderate(NEW.space_id) THEN
        RAISE EXCEPTION 'there is no % % that you moderate', NEW.owner_type, NEW.owner_id
            USING ERRCODE = 'foreign_key_violation', HINT = 'Check the id, or ask a moderator of its space.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION settle_material() IS
    'Trigger: checks that the object exists to which a material belongs (23503), and sets the material''s space and workshop.';
CREATE OR REPLACE TRIGGER materials_settle
    BEFORE INSERT OR UPDATE OF owner_type, owner_id, space_id, workshop_id ON materials
    FOR EACH ROW EXECUTE FUNCTION settle_material();

CREATE OR REPLACE FUNCTION delete_materials() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM @schema@.materials m WHERE m.owner_id = OLD.id AND m.owner_type = TG_ARGV[0];
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION delete_materials() IS
    'Trigger: deletes the materials of a deleted object. Argument: its owner_type.';
CREATE OR REPLACE TRIGGER workshop_sessions_delete_materials
    AFTER DELETE ON workshop_sessions FOR EACH ROW EXECUTE FUNCTION delete_materials('session');
CREATE OR REPLACE TRIGGER assignments_delete_materials
    AFTER DELETE ON assignments FOR EACH ROW EXECUTE FUNCTION delete_materials('assignment');

-- The material of an assignment also requires access to the assignment, so guests cannot read it
-- even if its visibility is public.
CREATE POLICY materials_select_guest ON materials
    FOR SELECT TO anon
    USING (visibility = 'public' AND owner_type IN ('space', 'workshop', 'session')
           AND community_core.memoized('may_read_space(uuid)', space_id)
           AND (workshop_id IS NULL
                OR community_core.memoized('may_read_workshop(uuid)', workshop_id)));
CREATE POLICY materials_select_reader ON materials
    FOR SELECT TO authenticated
    USING (community_core.memoized('may_moderate(uuid)', space_id)
           OR (owner_type <> 'event'
               AND community_core.memoized('may_read_space(uuid)', space_id)
               AND (workshop_id IS NULL
                    OR community_core.memoized('may_read_workshop(uuid)', workshop_id))
               AND (visibility = 'public' OR workshop_id = ANY (ARRAY(SELECT my_workshop_ids()))
                    OR (visibility = 'members'
                        AND community_core.memoized('may_write_in(uuid)', space_id)))
               AND (owner_type <> 'assignment'
                    OR workshop_id = ANY (ARRAY(SELECT my_workshop_ids())))));
CREATE POLICY materials_insert_moderator ON materials
    FOR INSERT TO authenticated WITH CHECK (may_moderate(space_id)
                OR refuse_outsider(tableoid, 'space', space_id));
CREATE POLICY materials_update_moderator ON materials
    FOR UPDATE TO authenticated USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())));
CREATE POLICY materials_delete_moderator ON materials
    FOR DELETE TO authenticated USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())));
SELECT community_core.protect_columns('materials',
    maintained => '{space_id,workshop_id,updated_at}',
    immutable => '{owner_type,owner_id}', server => '{created_at}');
