-- Profiles, and the directory of members who consented. A profile holds what the person wrote. The
-- directory holds what the person shows, so that indexes can filter and sort it.

CREATE TABLE community_profiles (
    id                  uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id             uuid        NOT NULL DEFAULT auth.uid(),
    display_name        text        NOT NULL DEFAULT '',
    bio                 text        NOT NULL DEFAULT '',
    avatar_url          text,
    stage               text,
    industry            text,
    achievements        text[]      NOT NULL DEFAULT '{}',
    visibility_settings jsonb       NOT NULL
        DEFAULT '{"show_name":true,"show_stage":true,"show_industry":true,"show_bio":true,"show_achievements":true}',
    created_at          timestamptz NOT NULL DEFAULT now(),
    updated_at          timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT community_profiles_pkey PRIMARY KEY (id),
    CONSTRAINT community_profiles_user_id_key UNIQUE (user_id),
    CONSTRAINT community_profiles_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT community_profiles_display_name_check
        CHECK (display_name = '' OR @private@.is_visible_text(display_name, 100)),
    CONSTRAINT community_profiles_bio_check CHECK (char_length(bio) <= 5000),
    CONSTRAINT community_profiles_visibility_settings_check
        CHECK (jsonb_typeof(visibility_settings) = 'object')
);
COMMENT ON TABLE community_profiles IS
    'Profiles of founders. Other members read a whole profile only if its owner is in the directory and hides nothing. Otherwise they read the visible columns in community_directory.';
COMMENT ON COLUMN community_profiles.display_name IS
    'At most 100 characters, not only invisible ones. A new profile without a name takes the one given at sign-up.';
COMMENT ON COLUMN community_profiles.bio IS 'At most 5,000 characters.';
COMMENT ON COLUMN community_profiles.visibility_settings IS
    'show_name, show_stage, show_industry, show_bio, show_achievements: others see a column only if its key is true.';
SELECT community_core.create_value_rules('community_profiles',
    '{"display_name": "name 100", "bio": "text 5000", "avatar_url": "link", "stage": "name", "industry": "name",
      "achievements": "list", "visibility_settings": "json 10000"}',
    checks => '{"community_profiles_display_name_check": "display_name must be empty or have a visible character"}');
SELECT community_core.protect_columns('community_profiles', maintained => '{updated_at}',
    server => '{created_at}');

CREATE TABLE directory_entries (
    user_id       uuid    NOT NULL,
    display_name  text,
    avatar_url    text,
    stage         text,
    industry      text,
    bio           text,
    achievements  text[],
    is_listed     boolean NOT NULL DEFAULT false,
    hides_nothing boolean NOT NULL DEFAULT false,
    is_automatic  boolean NOT NULL DEFAULT false,
    CONSTRAINT directory_entries_pkey PRIMARY KEY (user_id),
    CONSTRAINT directory_entries_user_id_fkey FOREIGN KEY (user_id)
        REFERENCES community_profiles (user_id) ON UPDATE CASCADE ON DELETE CASCADE
);
COMMENT ON TABLE directory_entries IS
    'The part of each member''s profile that visibility_settings allows; hidden values are NULL. Written by triggers, read through community_directory.';
COMMENT ON COLUMN directory_entries.avatar_url IS
    'The member''s picture, which is hidden if the name is hidden.';
COMMENT ON COLUMN directory_entries.is_listed IS 'The person consents to category directory.';
COMMENT ON COLUMN directory_entries.hides_nothing IS
    'True if visibility_settings hides no column, so that other members may read the whole profile of a listed member.';
COMMENT ON COLUMN directory_entries.is_automatic IS
    'The database created the profile, and no client has changed it.';
CREATE INDEX directory_entries_stage_industry_idx
    ON directory_entries (stage, industry, display_name);
CREATE INDEX directory_entries_industry_idx ON directory_entries (industry, display_name);
CREATE INDEX directory_entries_display_name_idx ON directory_entries (display_name);
SELECT community_core.protect_columns('directory_entries', maintained =>
    '{display_name, avatar_url, stage, industry, bio, achievements, is_listed, hides_nothing, is_automatic}');

CREATE POLICY directory_entries_select_listed ON directory_entries
    FOR SELECT TO authenticated
    USING ((SELECT auth.uid()) IS NOT NULL AND NOT (SELECT community_core.is_anonymous_guest())
           AND (is_listed OR NOT (SELECT community_core.consent_gated('directory'))));
-- The WHERE clause repeats the policy of directory_entries, so that service_role, which may read
-- all rows, also gets only the members who consented.
CREATE OR REPLACE VIEW community_directory WITH (security_invoker = true) AS
SELECT user_id, display_name, avatar_url, stage, industry, bio, achievements, hides_nothing
FROM directory_entries
WHERE is_listed OR NOT (SELECT community_core.consent_gated('directory'));
COMMENT ON VIEW community_directory IS
    'Members who consent to category directory, with the columns that visibility_settings allows; hidden ones are NULL.';
GRANT SELECT ON community_directory TO authenticated, service_role;

CREATE POLICY community_profiles_select_shown ON community_profiles
    FOR SELECT TO authenticated
    USING (user_id = (SELECT auth.uid())
           OR (SELECT d.hides_nothing OR NOT (SELECT community_core.consent_gated('directory'))
               FROM directory_entries d WHERE d.user_id = community_profiles.user_id));
CREATE POLICY community_profiles_insert_own ON community_profiles
    FOR INSERT TO authenticated
    WITH CHECK (user_id = (SELECT auth.uid())
                OR community_core.refuse_other_person(tableoid, 'user_id'));
CREATE POLICY community_profiles_update_own ON community_profiles
    FOR UPDATE TO authenticated
    USING (user_id = (SELECT auth.uid())) WITH CHECK (user_id = (SELECT auth.uid()));
CREATE POLICY community_profiles_delete_own ON community_profiles
    FOR DELETE TO authenticated USING (user_id = (SELECT auth.uid()));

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

-- An application may insert a profile after create_profile has already made one. The INSERT then
-- replaces that profile, unless a client has changed it. Replacing a changed profile could reveal
-- what the person has chosen to hide.
CREATE OR REPLACE FUNCTION complete_profile() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET standard_conforming_strings = on AS $$
DECLARE
    metadata jsonb;
BEGIN
    IF NOT @schema@.may_act_as(NEW.user_id) THEN
        RETURN NEW;  -- Row security refuses it.
    END IF;
    -- A page that saves consents and the profile at once sends two requests, and each makes a profile. The second waits, and
    -- then finds the profile of the first. Bulk loads take no lock for each row.
    IF NEW.user_id = auth.uid() THEN
        PERFORM pg_advisory_xact_lock(hashtext($name$@schema@.community_profiles$name$), hashtext(NEW.user_id::text));
    END IF;
    -- The times notice an UPDATE that commits while this statement waits for the row.
    DELETE FROM @schema@.community_profiles p USING @schema@.directory_entries d
    WHERE p.user_id = NEW.user_id AND d.user_id = p.user_id AND d.is_automatic AND p.updated_at = p.created_at;
    IF NEW.display_name = '' THEN
        SELECT pg_catalog.to_jsonb(u) -> 'raw_user_meta_data' INTO metadata FROM auth.users u WHERE u.id = NEW.user_id;
        NEW.display_name := coalesce(substring(community_core.signup_name(metadata) FROM '^.*@visible@.*$'), '');
        NEW.avatar_url := coalesce(NEW.avatar_url, community_core.signup_picture(metadata));
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION complete_profile() IS
    'Trigger: a new profile without a name takes name and picture from the sign-up, and replaces a profile that the database created.';
CREATE OR REPLACE TRIGGER community_profiles_complete
    BEFORE INSERT ON community_profiles FOR EACH ROW EXECUTE FUNCTION complete_profile();

CREATE OR REPLACE FUNCTION @private@.write_directory_entry(profile record) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    shows  CONSTANT jsonb := profile.visibility_settings;
    listed boolean;
BEGIN
    -- FOR SHARE waits for a withdrawal that is not committed yet. An existing entry keeps is_listed, and needs no lock.
    SELECT c.enabled INTO listed FROM @schema@.consent_preferences c
    WHERE c.user_id = profile.user_id AND c.category = 'directory'
      AND NOT EXISTS (SELECT FROM @schema@.directory_entries d WHERE d.user_id = profile.user_id) FOR SHARE;
    INSERT INTO @schema@.directory_entries
        (user_id, is_listed, hides_nothing, display_name, avatar_url, stage, industry, bio, achievements)
    VALUES (profile.user_id, coalesce(listed, false),
            shows @> '{"show_name":true,"show_stage":true,"show_industry":true,"show_bio":true,"show_achievements":true}',
            CASE WHEN shows @> '{"show_name": true}' THEN profile.display_name END,
            CASE WHEN shows @> '{"show_name": true}' THEN profile.avatar_url END,
            CASE WHEN shows @> '{"show_stage": true}' THEN profile.stage END,
            CASE WHEN shows @> '{"show_industry": true}' THEN profile.industry END,
            CASE WHEN shows @> '{"show_bio": true}' THEN profile.bio END,
            CASE WHEN shows @> '{"show_achievements": true}' THEN profile.achievements END)
    ON CONFLICT (user_id) DO UPDATE SET hides_nothing = excluded.hides_nothing, is_automatic = false,
        display_name = excluded.display_name, avatar_url = excluded.avatar_url, stage = excluded.stage,
        industry = excluded.industry, bio = excluded.bio, achievements = excluded.achievements;
END;
$$;
COMMENT ON FUNCTION @private@.write_directory_entry(record) IS
    'Internal. Copies the shown values of a profile to directory_entries. Volatile.';

CREATE OR REPLACE FUNCTION keep_directory_entry() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @private@.write_directory_entry(NEW);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION keep_directory_entry() IS
    'Trigger: directory_entries holds of each profile what its person shows.';
CREATE OR REPLACE TRIGGER community_profiles_keep_directory_entry
    AFTER INSERT OR UPDATE ON community_profiles FOR EACH ROW
    EXECUTE FUNCTION keep_directory_entry();

CREATE OR REPLACE FUNCTION keep_directory_consent() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    IF TG_LEVEL = 'STATEMENT' THEN
        UPDATE @schema@.directory_entries d SET is_listed = false WHERE d.is_listed;
        RETURN NULL;
    END IF;
    -- Saving a profile locks it before its entry, and this transaction may save it next.
    PERFORM FROM @schema@.community_profiles p WHERE p.user_id IN (OLD.user_id, NEW.user_id) ORDER BY p.user_id FOR NO KEY UPDATE;
    UPDATE @schema@.directory_entries d
    SET is_listed = EXISTS (SELECT FROM @schema@.consent_preferences c
                            WHERE c.user_id = d.user_id AND c.category = 'directory' AND c.enabled)
    -- Of an account that is being deleted, the profile is gone already.
    WHERE d.user_id IN (OLD.user_id, NEW.user_id)
      AND EXISTS (SELECT FROM @schema@.community_profiles p WHERE p.user_id = d.user_id);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION keep_directory_consent() IS
    'Trigger: the directory lists those who consent to category directory.';
CREATE OR REPLACE TRIGGER consent_preferences_create_profile
    AFTER INSERT OR UPDATE ON consent_preferences
    FOR EACH ROW WHEN (NEW.enabled AND NEW.category = 'directory')
    EXECUTE FUNCTION create_profile('user_id');
CREATE OR REPLACE TRIGGER consent_preferences_keep_directory
    AFTER INSERT OR UPDATE OR DELETE ON consent_preferences
    FOR EACH ROW EXECUTE FUNCTION keep_directory_consent();
CREATE OR REPLACE TRIGGER consent_preferences_keep_directory_truncate
    AFTER TRUNCATE ON consent_preferences
    FOR EACH STATEMENT EXECUTE FUNCTION keep_directory_consent();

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
