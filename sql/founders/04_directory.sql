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
    'At most 100 characters, not only invisible ones. A person''s first profile takes the name given at sign-up if it has none.';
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
    USING ((SELECT @private@.caller_id()) IS NOT NULL
           AND (is_listed OR (NOT (SELECT community_core.consent_gated('directory'))
                              AND @private@.consents(user_id, 'directory'))));
-- The WHERE clause repeats the policy of directory_entries, so that service_role, which may read
-- all rows, also gets only the members who consented.
CREATE OR REPLACE VIEW community_directory WITH (security_invoker = true) AS
SELECT user_id, display_name, avatar_url, stage, industry, bio, achievements, hides_nothing
FROM directory_entries
WHERE is_listed OR (NOT (SELECT community_core.consent_gated('directory'))
                    AND @private@.consents(user_id, 'directory'));
COMMENT ON VIEW community_directory IS
    'Members who consent to category directory, with the columns that visibility_settings allows; hidden ones are NULL.';
GRANT SELECT ON community_directory TO authenticated, service_role;

CREATE POLICY community_profiles_select_shown ON community_profiles
    FOR SELECT TO authenticated
    USING (user_id = (SELECT @private@.caller_id())
           OR (SELECT d.hides_nothing FROM directory_entries d
               WHERE d.user_id = community_profiles.user_id));
CREATE POLICY community_profiles_insert_own ON community_profiles
    FOR INSERT TO authenticated
    WITH CHECK (user_id = (SELECT @private@.caller_id())
                OR community_core.refuse_other_person(tableoid, 'user_id'));
CREATE POLICY community_profiles_update_own ON community_profiles
    FOR UPDATE TO authenticated
    USING (user_id = (SELECT @private@.caller_id())) WITH CHECK (user_id = (SELECT @private@.caller_id()));
CREATE POLICY community_profiles_delete_own ON community_profiles
    FOR DELETE TO authenticated USING (user_id = (SELECT @private@.caller_id()));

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
CREATE OR REPLACE TRIGGER consent_preferences_keep_directory
    AFTER INSERT OR UPDATE OR DELETE ON consent_preferences
    FOR EACH ROW EXECUTE FUNCTION keep_directory_consent();
CREATE OR REPLACE TRIGGER consent_preferences_keep_directory_truncate
    AFTER TRUNCATE ON consent_preferences
    FOR EACH STATEMENT EXECUTE FUNCTION keep_directory_consent();
