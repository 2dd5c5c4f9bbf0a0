-- Profiles, and the check for staff of the whole site. An existing table "profiles" is adopted with
-- its rows and columns.

CREATE TABLE profiles (
    id           uuid        NOT NULL,
    display_name @type_of:profiles.display_name:text@,
    avatar_url   @type_of:profiles.avatar_url:text@,
    created_at   @type_of:profiles.created_at:timestamptz@ DEFAULT now(),
    CONSTRAINT profiles_pkey PRIMARY KEY (id),
    CONSTRAINT profiles_id_fkey FOREIGN KEY (id) REFERENCES auth.users (id) ON DELETE CASCADE
);
COMMENT ON TABLE profiles IS
    'The people of the spaces, one row per user, made at the latest when the person first does something here. Signed-in people read all of them, guests those whose writing they can read.';
COMMENT ON COLUMN profiles.id IS 'The user, as in auth.users.';
COMMENT ON COLUMN profiles.display_name IS
    'The public name; the person''s first use sets the one given at sign-up.';
COMMENT ON COLUMN profiles.avatar_url IS
    'The public picture; the person''s first use sets the one given at sign-up.';
SELECT community_core.create_value_rules('profiles',
    '{"display_name": "name", "avatar_url": "link"}');

-- ORDER BY makes each query use the index on author_id. If a few people wrote nearly everything,
-- the planner would otherwise choose a sequential scan.
CREATE OR REPLACE FUNCTION @private@.has_readable_text(person uuid) RETURNS boolean
LANGUAGE plpgsql STABLE
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    -- Texts come with a later part of the module.
    IF to_regclass($name$@schema@.post_versions$name$) IS NULL THEN
        RETURN false;
    END IF;
    PERFORM FROM @schema@.posts p WHERE p.author_id = person ORDER BY p.created_at DESC LIMIT 1;
    IF NOT FOUND THEN
        PERFORM FROM @schema@.answers a WHERE a.author_id = person ORDER BY a.created_at DESC LIMIT 1;
    END IF;
    IF NOT FOUND THEN
        PERFORM FROM @schema@.comments c WHERE c.author_id = person ORDER BY c.created_at DESC LIMIT 1;
    END IF;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION @private@.has_readable_text(uuid) IS
    'Checks whether the caller can read a post, answer or comment of the person. Stable. For policies.';
GRANT EXECUTE ON FUNCTION @private@.has_readable_text(uuid) TO anon, authenticated;

CREATE POLICY profiles_select_signed_in ON profiles
    FOR SELECT TO authenticated
    USING ((SELECT @private@.caller_id()) IS NOT NULL
           OR ((SELECT auth.uid()) IS NOT NULL AND @private@.has_readable_text(id)));
CREATE POLICY profiles_insert_own ON profiles
    FOR INSERT TO authenticated
    WITH CHECK ((SELECT @private@.require_account())
                AND (id = (SELECT auth.uid())
                     OR community_core.refuse_other_person(tableoid, 'id')));
CREATE POLICY profiles_update_own ON profiles
    FOR UPDATE TO authenticated USING (id = (SELECT auth.uid()))
    WITH CHECK (id = (SELECT auth.uid()) AND (SELECT @private@.require_account()));
SELECT community_core.protect_columns('profiles', server => '{created_at}');

CREATE OR REPLACE FUNCTION is_staff() RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN community_core.is_service()
        OR (coalesce(auth.jwt() #> '{app_metadata,staff}'
                     @> to_jsonb((parse_ident($name$@schema@$name$))[1]), false)
            AND @private@.caller_id() IS NOT NULL);
END;
$$;
COMMENT ON FUNCTION is_staff() IS
$$Checks whether the caller is staff of the whole site.

Staff are `service_role`, the module's owner, and people whose token names this schema in `app_metadata.staff`.
Errors: None.
Example:
-- As Ada:
SELECT is_staff();$$;
GRANT EXECUTE ON FUNCTION is_staff() TO anon, authenticated, service_role;

-- Column defaults call this wrapper. PostgreSQL records no dependencies for its body, so DROP
-- EXTENSION CASCADE does not drop the defaults.
CREATE OR REPLACE FUNCTION uuid_v7() RETURNS uuid
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN community_core.uuid_v7();
END;
$$;
COMMENT ON FUNCTION uuid_v7() IS
$$Returns a new time-ordered id (RFC 9562, version 7), for tables that are read in the order of time.
Errors: None.
Example:
-- As Ada:
SELECT substr(uuid_v7()::text, 15, 1) AS version;$$;
GRANT EXECUTE ON FUNCTION uuid_v7() TO authenticated, service_role;

CREATE TABLE @private@.unused_profiles (
    id uuid NOT NULL,
    CONSTRAINT unused_profiles_pkey PRIMARY KEY (id),
    CONSTRAINT unused_profiles_id_fkey
        FOREIGN KEY (id) REFERENCES @schema@.profiles (id) ON DELETE CASCADE
);
COMMENT ON TABLE @private@.unused_profiles IS
    'Profiles that another person''s action created, such as a block. They get name and picture at the person''s own first use.';

CREATE OR REPLACE FUNCTION sign_up_names(given jsonb) RETURNS text[]
LANGUAGE plpgsql IMMUTABLE
SET search_path = pg_catalog, pg_temp SET standard_conforming_strings = on AS $$
BEGIN
    RETURN ARRAY(SELECT given ->> k.key FROM unnest('{display_name,full_name,name,user_name}'::text[]) WITH ORDINALITY AS k (key, place)
                 WHERE given ->> k.key ~ '@visible@'
                   AND community_core.signup_name(jsonb_build_object('name', given ->> k.key)) IS NOT NULL ORDER BY k.place);
END;
$$;
COMMENT ON FUNCTION sign_up_names(jsonb) IS
    'Returns the names in raw_user_meta_data that are neither blank nor an e-mail address, the preferred one first. Immutable. For other functions.';

CREATE OR REPLACE FUNCTION @private@.missing_name() RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN (SELECT '' FROM pg_attribute a
            WHERE a.attrelid = $name$@schema@.profiles$name$::regclass AND a.attname = 'display_name' AND a.attnotnull);
END;
$$;
COMMENT ON FUNCTION @private@.missing_name() IS
    'Internal. Returns the display_name of a person without a name: NULL, or an empty text if an adopted table refuses NULL. Stable.';

-- Reads auth.users as a document: a database may have another version of that table.
CREATE OR REPLACE FUNCTION provide_profile(person uuid, may_be_actor boolean DEFAULT true)
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    given jsonb;
BEGIN
    IF person IS NULL OR EXISTS (
        SELECT FROM @schema@.profiles p WHERE p.id = person
          AND NOT EXISTS (SELECT FROM @private@.unused_profiles n WHERE n.id = person)) THEN
        RETURN;
    END IF;
    SELECT to_jsonb(u) -> 'raw_user_meta_data' INTO given FROM auth.users u WHERE u.id = person;
    IF NOT FOUND THEN
        RETURN;
    ELSIF (person = auth.uid() AND NOT @schema@.is_site_banned()) OR (may_be_actor AND community_core.is_service()) THEN
        DELETE FROM @private@.unused_profiles n WHERE n.id = person;
        BEGIN
            INSERT INTO @schema@.profiles AS p (id, display_name, avatar_url)
            VALUES (person, left(coalesce((@schema@.sign_up_names(given))[1], @private@.missing_name()), 100),
                    community_core.signup_picture(given))
            ON CONFLICT (id) DO UPDATE SET display_name = excluded.display_name, avatar_url = coalesce(p.avatar_url, excluded.avatar_url)
            WHERE coalesce(p.display_name, '') = '';
        EXCEPTION WHEN integrity_constraint_violation THEN
            @raise_without_row@;
        END;
    ELSIF NOT EXISTS (SELECT FROM @schema@.profiles p WHERE p.id = person) THEN
        WITH made AS (
            INSERT INTO @schema@.profiles (id, display_name) VALUES (person, @private@.missing_name())
            ON CONFLICT (id) DO NOTHING RETURNING id)
        INSERT INTO @private@.unused_profiles SELECT id FROM made;
    END IF;
END;
$$;
COMMENT ON FUNCTION provide_profile(uuid, boolean) IS
    'Creates the profile of a user who has none yet. It gets the name and picture of the sign-up when the person acts, or the server acts for the person. may_be_actor: false if the person is only the target. Does nothing for NULL and for no user. Volatile. For other functions. Example: SELECT provide_profile(auth.uid())';

CREATE OR REPLACE FUNCTION provide_profile_of_row() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- Only members write these tables, and they have a profile. It may still lack its name.
    IF TG_TABLE_NAME IN ('posts', 'answers', 'comments') AND NOT community_core.is_service() THEN
        PERFORM FROM @private@.unused_profiles n WHERE n.id = auth.uid();
        IF FOUND THEN
            PERFORM @schema@.provide_profile(auth.uid());
        END IF;
        RETURN NEW;
    END IF;
    -- A row of reputation is a side effect, which must not stop an account from deleting itself.
    IF TG_TABLE_NAME <> 'reputation_aggregates' AND to_jsonb(NEW) ->> TG_ARGV[0] = auth.uid()::text THEN
        PERFORM @private@.require_account();
    END IF;
    -- A field is looked up only where its branch runs.
    CASE TG_ARGV[0]
        WHEN 'author_id' THEN PERFORM @schema@.provide_profile(NEW.author_id);
        WHEN 'profile_id' THEN PERFORM @schema@.provide_profile(NEW.profile_id, TG_TABLE_NAME <> 'sanctions');
        WHEN 'created_by' THEN PERFORM @schema@.provide_profile(NEW.created_by);
        WHEN 'reporter_id' THEN PERFORM @schema@.provide_profile(NEW.reporter_id);
        WHEN 'sponsor_id' THEN PERFORM @schema@.provide_profile(NEW.sponsor_id);
        WHEN 'blocker_id' THEN
            PERFORM @schema@.provide_profile(NEW.blocker_id);
            PERFORM @schema@.provide_profile(NEW.blocked_id, false);
        WHEN 'initiator_id' THEN
            PERFORM @schema@.provide_profile(NEW.initiator_id);
            PERFORM @schema@.provide_profile(NEW.recipient_id, false);
    END CASE;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION provide_profile_of_row() IS
    'Trigger: creates the profile that a new row refers to. Argument: the column. So an account can use every table right after sign-up. Refuses (42501) the own row of a soft-deleted account or an anonymous sign-in.';
