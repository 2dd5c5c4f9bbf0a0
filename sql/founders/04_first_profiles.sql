-- Automatic profiles, which the database creates at a member's first action, and the name and picture
-- that a member has from the sign-up.

-- A person without a profile is shown with the name of the sign-up. A member who hid or replaced
-- that name must not reveal it by deleting the profile.
CREATE TABLE @private@.deleted_profiles (
    user_id uuid NOT NULL,
    CONSTRAINT deleted_profiles_pkey PRIMARY KEY (user_id),
    CONSTRAINT deleted_profiles_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE
);
COMMENT ON TABLE @private@.deleted_profiles IS
    'The people whose profile was deleted. They are shown without a name and get no automatic profile, until they insert a new one.';

CREATE OR REPLACE FUNCTION @private@.record_deleted_profile() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_OP = 'TRUNCATE' THEN
        INSERT INTO @private@.deleted_profiles (user_id)
        SELECT u.id FROM @schema@.community_profiles p JOIN auth.users u ON u.id = p.user_id
        ON CONFLICT DO NOTHING;
    ELSIF OLD.user_id IS DISTINCT FROM NEW.user_id THEN
        -- If the profile is being deleted with its account, auth.users no longer has the row.
        INSERT INTO @private@.deleted_profiles (user_id)
        SELECT u.id FROM auth.users u WHERE u.id = OLD.user_id ON CONFLICT DO NOTHING;
        DELETE FROM @private@.deleted_profiles d WHERE d.user_id = NEW.user_id;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.record_deleted_profile() IS
    'Internal. Trigger: adds a person who loses the profile to deleted_profiles, and removes one who gets a profile.';
CREATE OR REPLACE TRIGGER community_profiles_record_deletion
    AFTER INSERT OR DELETE OR UPDATE OF user_id ON community_profiles
    FOR EACH ROW EXECUTE FUNCTION @private@.record_deleted_profile();
CREATE OR REPLACE TRIGGER community_profiles_record_truncate
    BEFORE TRUNCATE ON community_profiles
    FOR EACH STATEMENT EXECUTE FUNCTION @private@.record_deleted_profile();

CREATE OR REPLACE FUNCTION create_profile() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    person CONSTANT uuid := pg_catalog.to_jsonb(NEW) ->> TG_ARGV[0];
BEGIN
    IF NOT EXISTS (SELECT FROM @schema@.community_profiles p WHERE p.user_id = person)
       AND NOT EXISTS (SELECT FROM @private@.deleted_profiles d WHERE d.user_id = person) THEN
        INSERT INTO @schema@.community_profiles (user_id) VALUES (person) ON CONFLICT (user_id) DO NOTHING;
        UPDATE @schema@.directory_entries d SET is_automatic = true WHERE d.user_id = person AND FOUND;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION create_profile() IS
    'Trigger: creates the profile of the person in the column TG_ARGV[0] at the first use of the module, unless the person''s profile was deleted.';
CREATE OR REPLACE TRIGGER consent_preferences_create_profile
    AFTER INSERT OR UPDATE ON consent_preferences
    FOR EACH ROW WHEN (NEW.enabled AND NEW.category = 'directory')
    EXECUTE FUNCTION create_profile('user_id');

-- A row trigger cannot see whether its INSERT has ON CONFLICT DO UPDATE. Only such an INSERT fires
-- the statement triggers of UPDATE, after those of INSERT. The setting's name includes the trigger
-- depth, so that a statement in one of the application's triggers does not overwrite it.
CREATE OR REPLACE FUNCTION @private@.note_upsert() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM set_config(format('profile_upsert.statement_%s_%s', TG_RELID, pg_trigger_depth()), TG_OP, true);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.note_upsert() IS
    'Internal. Trigger: tells complete_profile whether the running INSERT is an upsert.';
CREATE OR REPLACE TRIGGER community_profiles_note_upsert
    BEFORE INSERT OR UPDATE ON community_profiles
    FOR EACH STATEMENT EXECUTE FUNCTION @private@.note_upsert();

-- Starts from pg_trigger, because pg_constraint has no index on confrelid.
CREATE OR REPLACE FUNCTION @private@.are_profiles_referenced() RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    profiles CONSTANT regclass := $name$@schema@.community_profiles$name$;
    entries  CONSTANT regclass := $name$@schema@.directory_entries$name$;
BEGIN
    RETURN EXISTS (SELECT FROM pg_trigger t JOIN pg_constraint c ON c.oid = t.tgconstraint
                   WHERE t.tgrelid IN (profiles, entries) AND c.confrelid = t.tgrelid AND c.conrelid <> entries);
END;
$$;
COMMENT ON FUNCTION @private@.are_profiles_referenced() IS
    'Internal. Checks whether a foreign key of the application refers to community_profiles or directory_entries. Stable.';

-- An application may insert a profile after create_profile has already made one. The INSERT then
-- replaces that profile, unless a client has changed it. Replacing a changed profile could reveal
-- what the person has chosen to hide. A profile that the application's rows may refer to is not
-- replaced either, because deleting it would delete or unlink them.
CREATE OR REPLACE FUNCTION complete_profile() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET standard_conforming_strings = on AS $$
DECLARE
    is_upsert CONSTANT boolean :=
        current_setting(format('profile_upsert.statement_%s_%s', TG_RELID, pg_trigger_depth()), true) IS NOT DISTINCT FROM 'UPDATE';
    stored    record;
    metadata  jsonb;
BEGIN
    IF NOT @schema@.may_act_as(NEW.user_id) THEN
        RETURN NEW;  -- Row security refuses it.
    END IF;
    -- A page that saves consents and the profile at once sends two requests, and each makes a profile. The second waits, and
    -- then finds the profile of the first. Bulk loads take no lock for each row.
    IF NEW.user_id = auth.uid() THEN
        PERFORM pg_advisory_xact_lock(hashtext($name$@schema@.community_profiles$name$), hashtext(NEW.user_id::text));
    END IF;

    SELECT p.id, d.is_automatic INTO stored
    FROM @schema@.community_profiles p LEFT JOIN @schema@.directory_entries d ON d.user_id = p.user_id
    WHERE p.user_id = NEW.user_id;
    IF NOT FOUND THEN
        IF EXISTS (SELECT FROM @private@.deleted_profiles d WHERE d.user_id = NEW.user_id) THEN
            RETURN NEW;
        END IF;
    ELSIF stored.is_automatic IS NOT TRUE OR (is_upsert AND NEW.display_name = '') OR @private@.are_profiles_referenced() THEN
        -- NEW becomes the row "excluded" of an upsert, so it must not get the sign-up's values. The client
        -- may upsert ON CONFLICT (id), without knowing the id that the database gave the profile.
        IF is_upsert THEN
            NEW.id := stored.id;
        END IF;
        RETURN NEW;
    ELSE
        -- The times notice an UPDATE that commits while this statement waits for the row.
        DELETE FROM @schema@.community_profiles p USING @schema@.directory_entries d
        WHERE p.user_id = NEW.user_id AND d.user_id = p.user_id AND d.is_automatic AND p.updated_at = p.created_at;
        IF NOT FOUND THEN
            RETURN NEW;
        END IF;
    END IF;

    IF NEW.display_name = '' THEN
        SELECT pg_catalog.to_jsonb(u) -> 'raw_user_meta_data' INTO metadata FROM auth.users u WHERE u.id = NEW.user_id;
        NEW.display_name := coalesce(substring(community_core.signup_name(metadata) FROM '^.*@visible@.*$'), '');
        NEW.avatar_url := coalesce(NEW.avatar_url, community_core.signup_picture(metadata));
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION complete_profile() IS
    'Trigger: a person''s first profile takes name and picture from the sign-up if it has no name. A new profile replaces one that the database created, unless the application has a foreign key to profiles.';
CREATE OR REPLACE TRIGGER community_profiles_complete
    BEFORE INSERT ON community_profiles FOR EACH ROW EXECUTE FUNCTION complete_profile();

-- Maps user ids to names. A client gets an id from a row that it may read, such as a post.
-- Functions such as author return rows of this view, so that a PostgREST request can embed them:
-- social_feed_posts?select=*,author(*).
CREATE OR REPLACE VIEW member_names WITH (security_barrier) AS
SELECT user_id, display_name, avatar_url FROM directory_entries WHERE (SELECT may_act_as())
UNION ALL
-- Falls back to the sign-up data, because the statement that inserts a person's first post does not
-- see a profile yet.
SELECT u.id,
       CASE WHEN deleted.user_id IS NULL
            THEN community_core.signup_name(to_jsonb(u) -> 'raw_user_meta_data') END,
       CASE WHEN deleted.user_id IS NULL
            THEN community_core.signup_picture(to_jsonb(u) -> 'raw_user_meta_data') END
FROM auth.users u LEFT JOIN @private@.deleted_profiles deleted ON deleted.user_id = u.id
WHERE (SELECT may_act_as()) AND NOT EXISTS (SELECT FROM directory_entries d WHERE d.user_id = u.id);
COMMENT ON VIEW member_names IS
    'Name and picture of every member who shows them, in the directory or not. Both are NULL after the profile is deleted. For the functions that embed a person.';
