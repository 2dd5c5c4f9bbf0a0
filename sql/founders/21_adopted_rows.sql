-- Derives the directory from the profiles and consents that were there before the module.

CREATE OR REPLACE FUNCTION @private@.derive_directory(people uuid[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    profile @schema@.community_profiles;
BEGIN
    -- The row lock keeps a profile from hiding a value between the read and the write.
    FOR profile IN
        SELECT p.* FROM @schema@.community_profiles p
        WHERE p.user_id = ANY (people) AND NOT EXISTS (SELECT FROM @schema@.directory_entries d WHERE d.user_id = p.user_id)
        ORDER BY p.user_id FOR SHARE
    LOOP
        PERFORM @private@.write_directory_entry(profile);
    END LOOP;
END;
$$;
COMMENT ON FUNCTION @private@.derive_directory(uuid[]) IS
    'Internal. Writes the missing directory entries of these people. Volatile.';

CREATE OR REPLACE FUNCTION @private@.create_listed_profiles() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    people CONSTANT uuid[] := ARRAY(
        SELECT c.user_id FROM @schema@.consent_preferences c WHERE c.category = 'directory' AND c.enabled
          AND NOT EXISTS (SELECT FROM @schema@.community_profiles p WHERE p.user_id = c.user_id)
          AND NOT EXISTS (SELECT FROM @private@.deleted_profiles d WHERE d.user_id = c.user_id));
    resume text;
BEGIN
    IF people <> '{}' THEN
        resume := @private@.pause_triggers($name$@schema@.community_profiles$name$,
                                           '{community_profiles_complete, community_profiles_keep_directory_entry}');
        INSERT INTO @schema@.community_profiles (user_id) SELECT unnest(people);
        UPDATE @schema@.directory_entries d SET is_automatic = true WHERE d.user_id = ANY (people);
        EXECUTE resume;
    END IF;
EXCEPTION WHEN integrity_constraint_violation OR object_in_use THEN
    -- An adopted table can demand more of a profile, or defer a constraint. Then the application creates the profiles.
    RETURN;
END;
$$;
COMMENT ON FUNCTION @private@.create_listed_profiles() IS
    'Internal. Creates the missing profiles of the people who consent to the directory, as a new consent does. Volatile.';

-- A member may delete the profile and keep the consent. So profiles are created only while the
-- directory has never had a row.
SELECT @private@.create_listed_profiles() WHERE pg_relation_size('directory_entries') = 0;
SELECT @private@.derive_directory(ARRAY(SELECT user_id FROM community_profiles EXCEPT SELECT user_id
                                        FROM directory_entries));

CREATE OR REPLACE FUNCTION check_adopted_rows(adopted text[])
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT $name$@schema@.community_profiles$name$, 'warn', count(*)::numeric, 'rows',
           'these profiles have no row in directory_entries, so the directory lacks them and posts show the name of the sign-up',
           format('SELECT community_core.install_module(''founders'', %L)', (parse_ident($name$@schema@$name$))[1])
    FROM @schema@.community_profiles p
    WHERE 'community_profiles' = ANY (check_adopted_rows.adopted)
      AND NOT EXISTS (SELECT FROM @schema@.directory_entries d WHERE d.user_id = p.user_id)
    HAVING count(*) > 0;
$$;
COMMENT ON FUNCTION check_adopted_rows(text[]) IS
    'Internal. Counts the adopted profiles without a directory entry. Stable. For community_core.status().';
