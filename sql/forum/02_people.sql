-- Checks who the caller is: a guest, a member or staff. All rules that depend on it call these
-- functions.

CREATE OR REPLACE FUNCTION is_staff() RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN community_core.is_service()
        OR (coalesce(auth.jwt() #> '{app_metadata,staff}'
                     @> pg_catalog.to_jsonb((pg_catalog.parse_ident($name$@schema@$name$))[1]), false)
            AND @private@.caller_id() IS NOT NULL);
END;
$$;
COMMENT ON FUNCTION is_staff() IS
$$Checks whether the caller is staff of this community.

Staff are `service_role`, the module's owner, and people whose token names this schema in `app_metadata.staff`.
Errors: None.
Example:
-- As Ada:
SELECT is_staff();$$;
GRANT EXECUTE ON FUNCTION is_staff() TO anon, authenticated, service_role;

CREATE OR REPLACE FUNCTION is_member() RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN @private@.caller_id() IS NOT NULL OR community_core.is_service();
END;
$$;
COMMENT ON FUNCTION is_member() IS
$$Checks whether the caller is signed in or is staff.

Every other caller is a guest, and so are an anonymous sign-in and a deleted or soft-deleted account.
Errors: None.
Example:
-- As Ada:
SELECT is_member();$$;
GRANT EXECUTE ON FUNCTION is_member() TO anon, authenticated, service_role;

CREATE OR REPLACE FUNCTION require_staff(deed text) RETURNS void
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT @schema@.is_staff() THEN
        RAISE EXCEPTION 'only staff may %', deed
            USING ERRCODE = 'insufficient_privilege',
                  HINT = 'Staff is service_role, and people whose token names this schema in app_metadata.staff.';
    END IF;
END;
$$;
COMMENT ON FUNCTION require_staff(text) IS
    'Raises 42501 unless the caller is staff. deed: the refused action, for the message. For other functions.';

CREATE OR REPLACE FUNCTION require_user() RETURNS uuid
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF @private@.caller_id() IS NULL THEN
        RAISE EXCEPTION 'nobody is signed in'
            USING ERRCODE = 'insufficient_privilege',
                  HINT = 'Sign in: people can do this only for themselves.';
    END IF;
    RETURN auth.uid();
END;
$$;
COMMENT ON FUNCTION require_user() IS
    'Returns the caller''s id, or raises 42501 if nobody is signed in. For other functions.';

-- The body is a string, so that no view depends on the column raw_user_meta_data. The function has
-- no SET clause, so that the planner can inline it. If auth.users lacks the column, its name
-- resolves to the NULL column of the subquery "absent".
CREATE OR REPLACE FUNCTION @private@.signup_metadata(anyelement) RETURNS SETOF jsonb
LANGUAGE sql STABLE ROWS 1 AS $$
    SELECT found.metadata FROM (SELECT NULL::pg_catalog.jsonb) AS absent (raw_user_meta_data),
        LATERAL (SELECT raw_user_meta_data::pg_catalog.jsonb FROM (SELECT ($1).*) AS account) AS found (metadata)
$$;
COMMENT ON FUNCTION @private@.signup_metadata(anyelement) IS
    'Internal. Returns raw_user_meta_data of a row of auth.users, or NULL if the table lacks that column. Stable. For member_names.';
-- A view calls it as the role that reads the view, which may be one of the application's own.
GRANT EXECUTE ON FUNCTION @private@.signup_metadata(anyelement) TO authenticated, service_role, PUBLIC;

-- A profile without a name or picture shows that of the sign-up. A member who has replaced it, for
-- example by a nickname, must not reveal it by clearing the column or deleting the profile.
CREATE TABLE @private@.cleared_profile_columns (
    user_id     uuid NOT NULL,
    column_name text NOT NULL,
    CONSTRAINT cleared_profile_columns_pkey PRIMARY KEY (user_id, column_name),
    CONSTRAINT cleared_profile_columns_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE
);
COMMENT ON TABLE @private@.cleared_profile_columns IS
    'The people whose display_name or avatar_url was ever cleared. That value no longer falls back to the sign-up.';

CREATE OR REPLACE FUNCTION @private@.record_cleared_columns() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    cleared CONSTANT text[] := array_remove(ARRAY[
        CASE WHEN OLD.display_name IS NOT NULL AND NEW.display_name IS NULL THEN 'display_name' END,
        CASE WHEN OLD.avatar_url IS NOT NULL AND NEW.avatar_url IS NULL THEN 'avatar_url' END], NULL);
BEGIN
    IF cleared <> '{}' THEN
        -- If the profile is being deleted with its account, auth.users no longer has the row.
        INSERT INTO @private@.cleared_profile_columns (user_id, column_name)
        SELECT u.id, unnest(cleared) FROM auth.users u WHERE u.id = OLD.id ON CONFLICT DO NOTHING;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.record_cleared_columns() IS
    'Internal. Trigger: adds the name or picture that a profile loses to cleared_profile_columns.';
CREATE OR REPLACE TRIGGER profiles_record_cleared_columns
    AFTER UPDATE OR DELETE ON profiles
    FOR EACH ROW EXECUTE FUNCTION @private@.record_cleared_columns();

-- Maps user ids to names. A client gets an id from a row that it may read, such as a post. The
-- functions named author return rows of this view, so that a PostgREST request can embed them:
-- community_posts?select=*,author(*).
CREATE OR REPLACE VIEW member_names WITH (security_barrier) AS
SELECT u.id AS user_id,
       coalesce(p.display_name::text, (
           SELECT community_core.signup_name(signup.metadata)
           WHERE NOT EXISTS (SELECT FROM @private@.cleared_profile_columns c
                             WHERE c.user_id = u.id AND c.column_name = 'display_name'))) AS display_name,
       coalesce(p.avatar_url::text, (
           SELECT community_core.signup_picture(signup.metadata)
           WHERE NOT EXISTS (SELECT FROM @private@.cleared_profile_columns c
                             WHERE c.user_id = u.id AND c.column_name = 'avatar_url'))) AS avatar_url
FROM auth.users u LEFT JOIN profiles p ON p.id = u.id
CROSS JOIN LATERAL @private@.signup_metadata(u.*) AS signup (metadata);
COMMENT ON VIEW member_names IS
    'Name and picture of each user: those chosen for this community, or else those of the sign-up. For the functions that embed a person.';

CREATE OR REPLACE FUNCTION change_name(display_name text, avatar_url text DEFAULT NULL)
RETURNS SETOF member_names
LANGUAGE plpgsql ROWS 1 SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    person CONSTANT uuid := @schema@.require_user();
BEGIN
    INSERT INTO @schema@.profiles AS p (id, display_name, avatar_url)
    VALUES (person, change_name.display_name, change_name.avatar_url)
    ON CONFLICT (id) DO UPDATE
    SET display_name = coalesce(excluded.display_name, p.display_name), avatar_url = coalesce(excluded.avatar_url, p.avatar_url);
    RETURN QUERY SELECT n.* FROM @schema@.member_names n WHERE n.user_id = person;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION change_name(text, text) IS
$$Sets the caller's name and picture in this community, and returns them as other members see them.
Arguments:
- display_name: The name. NULL keeps the present one, and an empty string removes it.
- avatar_url: The address of the picture. NULL keeps the present one, and an empty string removes it.
Errors:
- 42501: The caller is not signed in.
Example:
-- As Ada:
SELECT display_name FROM change_name('Ada L.');$$;
GRANT EXECUTE ON FUNCTION change_name(text, text) TO authenticated;
