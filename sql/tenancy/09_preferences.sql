-- Preferences of each person.

CREATE TABLE user_preferences (
    user_id          uuid        NOT NULL DEFAULT auth.uid(),
    theme_preference text        NOT NULL DEFAULT 'system',
    updated_at       timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT user_preferences_pkey PRIMARY KEY (user_id),
    CONSTRAINT user_preferences_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES profiles (id) ON DELETE CASCADE,
    CONSTRAINT user_preferences_theme_preference_check
        CHECK (theme_preference IN ('light', 'dark', 'system'))
);
COMMENT ON TABLE user_preferences IS
    'Settings of one person, seen and written by that person alone.';
SELECT community_core.create_value_rules('user_preferences');

CREATE POLICY user_preferences_select_own ON user_preferences
    FOR SELECT TO authenticated USING (user_id = (SELECT @private@.caller_id()));
CREATE POLICY user_preferences_insert_own ON user_preferences
    FOR INSERT TO authenticated
    WITH CHECK (user_id = (SELECT @private@.caller_id())
                OR community_core.refuse_other_person(tableoid, 'user_id'));
CREATE POLICY user_preferences_update_own ON user_preferences
    FOR UPDATE TO authenticated
    USING (user_id = (SELECT @private@.caller_id())) WITH CHECK (user_id = (SELECT @private@.caller_id()));
CREATE POLICY user_preferences_delete_own ON user_preferences
    FOR DELETE TO authenticated USING (user_id = (SELECT @private@.caller_id()));
SELECT community_core.protect_columns('user_preferences', maintained => '{updated_at}');

CREATE OR REPLACE FUNCTION create_profile() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NEW.user_id = auth.uid() THEN
        PERFORM @schema@.ensure_profile(NEW.user_id);
    END IF;
    RETURN NEW;
END
$$;
COMMENT ON FUNCTION create_profile() IS
    'Trigger function of user_preferences: a person who has just signed up can save preferences.';
CREATE OR REPLACE TRIGGER user_preferences_create_profile
    BEFORE INSERT ON user_preferences FOR EACH ROW EXECUTE FUNCTION create_profile();
