-- Removes the copies of a person's data from notifications and webhook payloads.

-- For the retention policy of notifications.
CREATE INDEX notifications_created_at_idx ON notifications (created_at);

-- The indexes on the payloads can find an id at any depth, but only if the jsonpath is a constant
-- in the plan. That requires force_custom_plan.
CREATE OR REPLACE FUNCTION erase_from_payloads(about uuid, names text[], contacts text[],
                                               space uuid DEFAULT NULL) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    has_id CONSTANT jsonpath := format('$.** ? (@ == "%s")', about);
BEGIN
    UPDATE @schema@.notifications n SET payload = community_core.redact_document(n.payload, names, contacts, 'shared')
    WHERE n.payload @? has_id AND (space IS NULL OR n.space_id = space);
    UPDATE @private@.announcements a SET payload = community_core.redact_document(a.payload, names, contacts, 'shared')
    WHERE a.payload @? has_id AND (space IS NULL OR a.space_id = space);
    -- A member may be called post, and receivers dispatch on the type post.created.
    UPDATE @schema@.webhook_deliveries d
    SET payload = jsonb_set_lax(community_core.redact_document(d.payload, names, contacts, 'shared'), '{type}',
                                d.payload -> 'type', false, 'return_target')
    WHERE d.payload @? has_id AND (space IS NULL OR d.payload ->> 'space_id' = space::text);
END;
$$;
COMMENT ON FUNCTION erase_from_payloads(uuid, text[], text[], uuid) IS
    'Redacts the notifications and webhook payloads that have an id. space: only those of this space. Volatile. For triggers of the module.';

CREATE OR REPLACE FUNCTION forget_member() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM @schema@.profiles p WHERE p.id = OLD.profile_id) THEN
        PERFORM @schema@.erase_from_payloads(OLD.profile_id, '{}', ARRAY[OLD.profile_id::text]);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION forget_member() IS
    'Trigger: removes the id from the event member.left that an erasure itself causes.';
-- Triggers fire in the order of their names. This one must follow space_members_emit_left, whose
-- webhook payload it redacts.
CREATE OR REPLACE TRIGGER space_members_forget_member
    AFTER DELETE ON space_members FOR EACH ROW EXECUTE FUNCTION forget_member();

CREATE OR REPLACE FUNCTION forget_attendance() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM @schema@.notifications n
    WHERE n.profile_id = OLD.profile_id AND n.payload @> jsonb_build_object(TG_ARGV[0], to_jsonb(OLD) -> TG_ARGV[0]);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION forget_attendance() IS
    'Trigger: deletes the notifications that would tie an anonymized row to its person. Argument: the column that they name.';
CREATE OR REPLACE TRIGGER workshop_enrollments_forget_attendance
    AFTER UPDATE OF profile_id ON workshop_enrollments FOR EACH ROW
    WHEN (OLD.profile_id IS NOT NULL AND NEW.profile_id IS NULL)
    EXECUTE FUNCTION forget_attendance('workshop_id');
CREATE OR REPLACE TRIGGER assignment_submissions_forget_attendance
    AFTER UPDATE OF profile_id ON assignment_submissions FOR EACH ROW
    WHEN (OLD.profile_id IS NOT NULL AND NEW.profile_id IS NULL)
    EXECUTE FUNCTION forget_attendance('assignment_id');
