-- A person who loses access to a space loses the places, notifications, invitations and webhooks
-- that came with it.

CREATE TABLE @private@.space_guests (
    space_id   uuid NOT NULL,
    profile_id uuid NOT NULL,
    CONSTRAINT space_guests_pkey PRIMARY KEY (space_id, profile_id),
    CONSTRAINT space_guests_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES @schema@.spaces (id) ON DELETE CASCADE,
    CONSTRAINT space_guests_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES @schema@.profiles (id) ON DELETE CASCADE
);
COMMENT ON TABLE @private@.space_guests IS
    'Non-members to whom the site''s staff gave a ticket or an enrolment in a space that is not public. A row does not let the person read the space.';
CREATE INDEX space_guests_profile_id_idx ON @private@.space_guests (profile_id);

CREATE OR REPLACE FUNCTION @private@.is_reader(person_id uuid, space_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    PERFORM FROM @schema@.active_sanctions s
    WHERE s.profile_id = person_id AND (s.type = 'site_ban' OR (s.type = 'space_ban' AND s.space_id = is_reader.space_id));
    IF FOUND THEN
        RETURN false;
    END IF;
    PERFORM FROM @schema@.space_members m
    WHERE m.space_id = is_reader.space_id AND m.profile_id = person_id AND (m.status = 'active' OR m.banned_until <= now());
    IF FOUND THEN
        RETURN true;
    END IF;
    RETURN (SELECT true FROM @schema@.spaces s WHERE s.id = is_reader.space_id AND s.visibility = 'public');
END;
$$;
COMMENT ON FUNCTION @private@.is_reader(uuid, uuid) IS
    'Returns false for a banned person, true for a member or in a public space, and otherwise NULL. Stable. For other functions.';

CREATE OR REPLACE FUNCTION @private@.has_access(person_id uuid, space_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN coalesce(@private@.is_reader(person_id, space_id),
                    EXISTS (SELECT FROM @private@.space_guests g WHERE g.space_id = has_access.space_id AND g.profile_id = person_id));
END;
$$;
COMMENT ON FUNCTION @private@.has_access(uuid, uuid) IS
    'Checks whether a person may hold places in a space and get its news: not banned, and a member or guest unless it is public. Stable. For other functions.';

CREATE OR REPLACE FUNCTION @private@.require_access(person_id uuid, space_id uuid, hint text)
RETURNS void
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF person_id IS NOT NULL AND NOT @private@.has_access(person_id, space_id) THEN
        RAISE EXCEPTION 'person % has lost access to space %', person_id, space_id USING ERRCODE = 'check_violation', HINT = hint;
    END IF;
END;
$$;
COMMENT ON FUNCTION @private@.require_access(uuid, uuid, text) IS
    'Raises 23514 with the hint if the holder of a place fails has_access. NULL passes. Stable. For other functions.';

-- A ban or a removal cannot cancel a ticket or enrolment that is not yet committed. These locks
-- make one of the two transactions wait for the other. With a shared lock, two requests of one
-- person would deadlock if each then updated the profile.
CREATE OR REPLACE FUNCTION @private@.lock_access(person_id uuid, space uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM @schema@.profiles p WHERE p.id = person_id FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        PERFORM @schema@.provide_profile(person_id);
        PERFORM FROM @schema@.profiles p WHERE p.id = person_id FOR NO KEY UPDATE;
    END IF;
    PERFORM FROM @schema@.space_members m WHERE m.space_id = space AND m.profile_id = person_id FOR KEY SHARE;
END;
$$;
COMMENT ON FUNCTION @private@.lock_access(uuid, uuid) IS
    'Waits for a running ban or removal of a person, and makes later ones wait. Volatile. For other functions, before they check access.';

CREATE OR REPLACE FUNCTION @private@.note_guest() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    space uuid;
BEGIN
    IF NEW.profile_id IS NULL OR NOT @schema@.is_staff() THEN
        RETURN NULL;
    ELSIF TG_TABLE_NAME = 'workshop_enrollments' THEN
        SELECT w.space_id INTO space FROM @schema@.workshops w WHERE w.id = NEW.workshop_id;
    ELSE
        SELECT e.space_id INTO space FROM @schema@.events e WHERE e.id = NEW.event_id;
    END IF;
    IF NOT @private@.has_access(NEW.profile_id, space) THEN
        INSERT INTO @private@.space_guests VALUES (space, NEW.profile_id) ON CONFLICT DO NOTHING;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.note_guest() IS
    'Trigger: records an outsider as a guest when staff of the site give that person a place.';

-- The audit log knows who last set the address of a webhook or switched it on.
CREATE OR REPLACE FUNCTION @private@.pause_webhooks(person_id uuid, space uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    paused record;
BEGIN
    FOR paused IN
        UPDATE @schema@.webhooks w SET status = 'paused'
        WHERE w.status = 'active' AND (space IS NULL OR w.space_id = space)
          AND (SELECT l.actor_id = person_id AND l.actor_role = 'owner' FROM @schema@.audit_logs l
               WHERE l.entity_type = 'webhook' AND l.entity_id = w.id AND l.space_id = w.space_id
                 AND l.metadata -> 'new' ?| '{target_url, status}' AND l.actor_role <> 'moderator'
               ORDER BY l.id DESC LIMIT 1)
        RETURNING w.id, w.space_id
    LOOP
        PERFORM @schema@.notify_people(array_agg(m.profile_id), 'webhook.paused', jsonb_build_object('webhook_id', paused.id), paused.space_id)
        FROM @schema@.space_members m WHERE m.space_id = paused.space_id AND m.role = 'owner' AND m.profile_id <> person_id;
    END LOOP;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION @private@.pause_webhooks(uuid, uuid) IS
    'Pauses the webhooks that a person set up as an owner, and tells the other owners. space: NULL for all. Volatile. For end_access.';

-- Either argument can be NULL, so each call needs its own plans.
CREATE OR REPLACE FUNCTION @private@.end_access(person_id uuid, space uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
BEGIN
    IF person_id IS NOT NULL THEN
        DELETE FROM @private@.space_guests g WHERE g.profile_id = person_id AND (space IS NULL OR g.space_id = space);
        DELETE FROM @schema@.space_members m
        WHERE m.invited_by = person_id AND m.status = 'pending' AND (space IS NULL OR m.space_id = space);
        PERFORM @private@.pause_webhooks(person_id, space);
        IF @private@.has_access(person_id, space) THEN
            RETURN;
        END IF;
    ELSE
        -- Waits for running enrolments, which lock their workshop.
        PERFORM FROM @schema@.workshops w WHERE w.space_id = space AND w.status = 'published' ORDER BY w.id FOR NO KEY UPDATE;
    END IF;
    -- Events come with a later part of the module.
    IF to_regclass('@schema@.event_waitlist') IS NOT NULL THEN
        PERFORM @private@.end_event_places(person_id, space);
    END IF;
    UPDATE @schema@.workshop_enrollments e SET status = 'dropped'
    FROM @schema@.workshops w
    WHERE w.id = e.workshop_id AND w.status = 'published' AND e.status = 'enrolled'
      AND e.profile_id = coalesce(person_id, e.profile_id) AND (space IS NULL OR w.space_id = space)
      AND NOT @private@.has_access(e.profile_id, w.space_id);
    DELETE FROM @private@.open_notifications n
    WHERE (person_id IS NULL OR n.profile_id = person_id) AND (space IS NULL OR n.space_id = space)
      AND @private@.needs_access(n.type, n.space_id) AND NOT @private@.has_access(n.profile_id, n.space_id);
END;
$$;
COMMENT ON FUNCTION @private@.end_access(uuid, uuid) IS
    'Ends what came with a membership or with access. person_id: NULL for all people without access; space: NULL for all spaces. Volatile. For follow_lost_access.';

CREATE OR REPLACE FUNCTION @private@.follow_lost_access() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_TABLE_NAME = 'spaces' THEN
        PERFORM @private@.end_access(NULL, NEW.id);
    ELSIF TG_TABLE_NAME = 'sanctions' THEN
        -- Waits for lock_access, also if the server inserts the ban without calling sanction.
        PERFORM FROM @schema@.profiles p WHERE p.id = NEW.profile_id AND NEW.status IN ('active', 'appealed') FOR NO KEY UPDATE;
        PERFORM @private@.end_access(s.profile_id, s.space_id) FROM @schema@.active_sanctions s WHERE s.id = NEW.id;
    ELSE
        -- A deleted space or person takes its rows along.
        PERFORM @private@.end_access(p.id, s.id) FROM @schema@.profiles p, @schema@.spaces s
        WHERE p.id = OLD.profile_id AND s.id = OLD.space_id;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.follow_lost_access() IS
    'Trigger: calls end_access after a ban, the end of a membership, or when a space is no longer public.';
-- The name sorts after sanctions_follow_space_ban, which locks the membership.
CREATE OR REPLACE TRIGGER sanctions_take_access
    AFTER INSERT OR UPDATE OF status, expires_at ON sanctions FOR EACH ROW
    WHEN (NEW.type IN ('space_ban', 'site_ban')) EXECUTE FUNCTION @private@.follow_lost_access();
CREATE OR REPLACE TRIGGER space_members_take_access
    AFTER UPDATE OF status ON space_members FOR EACH ROW
    WHEN (OLD.status <> 'pending' AND NEW.status = 'pending')
    EXECUTE FUNCTION @private@.follow_lost_access();
CREATE OR REPLACE TRIGGER space_members_take_access_on_delete
    AFTER DELETE ON space_members FOR EACH ROW WHEN (OLD.status <> 'pending')
    EXECUTE FUNCTION @private@.follow_lost_access();
CREATE OR REPLACE TRIGGER spaces_take_access
    AFTER UPDATE OF visibility ON spaces FOR EACH ROW
    WHEN (OLD.visibility = 'public' AND NEW.visibility <> 'public')
    EXECUTE FUNCTION @private@.follow_lost_access();
