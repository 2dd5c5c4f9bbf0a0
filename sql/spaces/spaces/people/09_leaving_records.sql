-- Removes a person who leaves from appeals and from the records of staff.

CREATE OR REPLACE TRIGGER profiles_remember_name
    AFTER UPDATE ON profiles FOR EACH ROW EXECUTE FUNCTION remember_display_name('id');

CREATE INDEX feature_flag_audit_actor_id_idx ON feature_flag_audit (actor_id);
-- Only entries of release 0.2.0 have the text of an appeal.
CREATE INDEX audit_logs_appeal_idx ON audit_logs (entity_id)
    WHERE coalesce(metadata #>> '{new,appeal}', metadata #>> '{old,appeal}') IS NOT NULL;

CREATE OR REPLACE FUNCTION erase_from_records(person uuid, names text[], contacts text[])
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.feature_flag_audit f SET actor_id = NULL WHERE f.actor_id = person;
    UPDATE @schema@.sanctions s SET appeal = community_core.redact(s.appeal, names, contacts)
    WHERE s.profile_id = person AND s.appeal <> community_core.redact(s.appeal, names, contacts);
    -- The log takes the sanction for the subject of its entries.
    PERFORM community_core.erase_audit_subject(appealed.id)
    FROM (SELECT DISTINCT l.entity_id FROM @schema@.audit_logs l
          WHERE coalesce(l.metadata #>> '{new,appeal}', l.metadata #>> '{old,appeal}') IS NOT NULL
            AND l.entity_type = 'sanction' AND l.entity_id IS NOT NULL
            AND ((l.actor_id = person AND l.action = 'update')
                 OR l.entity_id = ANY (ARRAY(SELECT s.id FROM @schema@.sanctions s WHERE s.profile_id = person)))) AS appealed (id);
END;
$$;
COMMENT ON FUNCTION erase_from_records(uuid, text[], text[]) IS
    'Removes a person from appeals, their copies in the log, and the record of feature flags. Volatile. For erase_person.';

CREATE OR REPLACE FUNCTION erase_person(person uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    claims   CONSTANT text := coalesce(current_setting('request.jwt.claims', true), '');
    names    text[];
    contacts text[];
BEGIN
    -- The lock waits for texts that the person is still writing.
    SELECT p.display_name::text || @schema@.known_names(person), @schema@.known_contacts(person) INTO names, contacts
    FROM @schema@.profiles p WHERE p.id = person FOR UPDATE;
    IF NOT FOUND THEN
        RETURN;
    END IF;
    -- These changes have no actor, so a block against the person does not refuse them. is_erasing reads the mark.
    PERFORM set_config('request.jwt.claims', '{"erasure": true}', true);
    PERFORM @schema@.erase_from_records(person, names, contacts);
    -- Texts come with a later part of the module.
    IF to_regproc('@schema@.erase_from_content') IS NOT NULL THEN
        PERFORM @schema@.erase_from_content(person, names, contacts);
    END IF;
    PERFORM set_config('request.jwt.claims', claims, true);
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION erase_person(uuid) IS
    'Does the part of an erasure that foreign keys cannot do. Volatile. For triggers of the module.';

-- The redaction of a deleted account's texts must not store a version, and no rule may refuse it.
-- The trigger depth alone cannot identify it, because the application's triggers edit texts too.
CREATE OR REPLACE FUNCTION @private@.is_erasing() RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN pg_trigger_depth() > 0 AND current_setting('request.jwt.claims', true) IS NOT DISTINCT FROM '{"erasure": true}';
END;
$$;
COMMENT ON FUNCTION @private@.is_erasing() IS
    'Internal. Checks whether erase_person is making the current change. Stable.';
-- A trigger's WHEN condition calls it as the role that writes the row.
GRANT EXECUTE ON FUNCTION @private@.is_erasing() TO PUBLIC;

CREATE OR REPLACE FUNCTION erase_identity() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.erase_person(OLD.id);
    RETURN OLD;
END;
$$;
COMMENT ON FUNCTION erase_identity() IS
    'Trigger: erases a person from their texts before the profile is deleted.';
CREATE OR REPLACE TRIGGER profiles_erase_identity
    BEFORE DELETE ON profiles FOR EACH ROW EXECUTE FUNCTION erase_identity();

-- This trigger on auth.users must not share its function. A role that does not own that table can
-- drop the trigger only by dropping the function with CASCADE.
CREATE OR REPLACE FUNCTION erase_account_identity() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.erase_person(OLD.id);
    RETURN OLD;
END;
$$;
COMMENT ON FUNCTION erase_account_identity() IS
    'Trigger on auth.users: erases a person from their texts while the names given at sign-up can still be read.';
CREATE OR REPLACE TRIGGER "@schema:raw@_erase_identity"
    BEFORE DELETE ON auth.users FOR EACH ROW EXECUTE FUNCTION erase_account_identity();
