-- Triggers that update profiles after accounts and memberships change, and functions to create,
-- switch and close organizations.

-- For a signed-in caller, this reads only the caller's own account. Otherwise inserting a profile
-- with another id could reveal that person's address.
CREATE OR REPLACE FUNCTION complete_profile() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    account jsonb := (SELECT to_jsonb(u) FROM auth.users u WHERE u.id = NEW.id AND u.id = coalesce(auth.uid(), u.id));
BEGIN
    NEW.email := coalesce(NEW.email, account ->> 'email', '');
    -- NEW becomes the row "excluded" of an upsert, which must be able to clear the name and picture.
    IF EXISTS (SELECT FROM @schema@.profiles p WHERE p.id = NEW.id) THEN
        RETURN NEW;
    END IF;
    NEW.full_name := coalesce(NEW.full_name, community_core.signup_name(account -> 'raw_user_meta_data'));
    NEW.avatar_url := coalesce(NEW.avatar_url, community_core.signup_picture(account -> 'raw_user_meta_data'));
    RETURN NEW;
END
$$;
COMMENT ON FUNCTION complete_profile() IS
    'Trigger function of profiles: a new one has the address, name and picture of the account, unless it brings its own.';
CREATE OR REPLACE TRIGGER profiles_complete
    BEFORE INSERT ON profiles FOR EACH ROW EXECUTE FUNCTION complete_profile();

CREATE OR REPLACE FUNCTION ensure_profile(person uuid) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @schema@.profiles (id)
    SELECT person WHERE NOT EXISTS (SELECT FROM @schema@.profiles p WHERE p.id = person)
    ON CONFLICT (id) DO NOTHING;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION ensure_profile(uuid) IS
    'Creates the profile of a person who has none. Volatile. For other functions.';

-- Neither the trigger nor a cached plan may depend on the column email, so that its type can
-- change.
CREATE OR REPLACE FUNCTION follow_email() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET standard_conforming_strings = on AS $$
DECLARE
    address CONSTANT text := to_jsonb(NEW) ->> 'email';
BEGIN
    IF address IS NULL OR address = to_jsonb(OLD) ->> 'email' THEN
        RETURN NULL;
    END IF;
    UPDATE @schema@.profiles p SET email = address WHERE p.id = NEW.id;
    -- An application may write anything over the address of an account that it closes.
    UPDATE @schema@.organization_invitations i
    SET email = CASE WHEN address ~ '^[^@\s]+@[^@\s]+$' THEN address ELSE 'unknown@invalid' END
    WHERE i.accepted_by = NEW.id
      AND EXISTS (SELECT FROM @schema@.organization_members m WHERE m.organization_id = i.organization_id AND m.user_id = NEW.id);
    RETURN NULL;
EXCEPTION WHEN integrity_constraint_violation THEN @raise_without_row@;
END
$$;
COMMENT ON FUNCTION follow_email() IS
    'Trigger function of auth.users: profiles and accepted invitations have the address of the account, but not in a former organization.';
CREATE OR REPLACE TRIGGER "@schema:raw@_follow_email"
    AFTER UPDATE ON auth.users FOR EACH ROW EXECUTE FUNCTION follow_email();

-- The server writes organization_id and role of a profile, as in a schema where a person has one
-- organization. A new organization replaces the old one, unless the person belongs to both: that is
-- a switch.
CREATE OR REPLACE FUNCTION choose_role() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.role := coalesce((SELECT m.role FROM @schema@.organization_members m
                          WHERE m.organization_id = NEW.organization_id AND m.user_id = NEW.id
                          FOR NO KEY UPDATE), NEW.role);
    RETURN NEW;
END
$$;
COMMENT ON FUNCTION choose_role() IS
    'Trigger function of profiles: a person who switches the organization has the role from there.';
CREATE OR REPLACE TRIGGER profiles_choose_role
    BEFORE UPDATE OF organization_id ON profiles
    FOR EACH ROW
    WHEN (NEW.organization_id IS DISTINCT FROM OLD.organization_id AND NEW.role = OLD.role)
    EXECUTE FUNCTION choose_role();

-- This is a statement trigger, so that one UPDATE can swap the roles of the only admin and a
-- member.
CREATE OR REPLACE FUNCTION follow_profile() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_OP = 'UPDATE' THEN
        DELETE FROM @schema@.organization_members m USING old_rows o JOIN new_rows n ON n.id = o.id
        WHERE m.organization_id = o.organization_id AND m.user_id = o.id
          AND n.organization_id IS DISTINCT FROM o.organization_id
          AND NOT EXISTS (SELECT FROM @schema@.organization_members b
                          WHERE b.organization_id = n.organization_id AND b.user_id = n.id);
        -- Leaves out unchanged memberships: admins lock them before the profile.
        INSERT INTO @schema@.organization_members AS m (organization_id, user_id, role)
        SELECT n.organization_id, n.id, n.role FROM new_rows n WHERE n.organization_id IS NOT NULL
        EXCEPT SELECT o.organization_id, o.id, o.role FROM old_rows o ORDER BY 1, 2
        ON CONFLICT (organization_id, user_id) DO UPDATE SET role = excluded.role WHERE m.role <> excluded.role;
    ELSE
        INSERT INTO @schema@.organization_members AS m (organization_id, user_id, role)
        SELECT n.organization_id, n.id, n.role FROM new_rows n WHERE n.organization_id IS NOT NULL
        ON CONFLICT (organization_id, user_id) DO UPDATE SET role = excluded.role WHERE m.role <> excluded.role;
    END IF;
    RETURN NULL;
END
$$;
COMMENT ON FUNCTION follow_profile() IS
    'Trigger function of profiles: makes a person a member of the organization that the profile names, with the profile''s role.';
CREATE OR REPLACE TRIGGER profiles_follow_profile_on_insert
    AFTER INSERT ON profiles REFERENCING NEW TABLE AS new_rows
    FOR EACH STATEMENT EXECUTE FUNCTION follow_profile();
CREATE OR REPLACE TRIGGER profiles_follow_profile_on_update
    AFTER UPDATE ON profiles REFERENCING OLD TABLE AS old_rows NEW TABLE AS new_rows
    FOR EACH STATEMENT EXECUTE FUNCTION follow_profile();

-- A person who loses the current organization does not move to another one, because a page that still
-- shows the former organization would then write there.
CREATE OR REPLACE FUNCTION follow_membership() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_OP = 'INSERT' THEN
        UPDATE @schema@.profiles p SET organization_id = NEW.organization_id, role = NEW.role
        WHERE p.id = NEW.user_id AND coalesce(p.organization_id, NEW.organization_id) = NEW.organization_id
          AND (p.organization_id, p.role) IS DISTINCT FROM (NEW.organization_id, NEW.role);
    ELSIF (OLD.organization_id, OLD.user_id) IS NOT DISTINCT FROM (NEW.organization_id, NEW.user_id) THEN
        UPDATE @schema@.profiles p SET role = NEW.role
        WHERE p.id = NEW.user_id AND p.organization_id = NEW.organization_id AND p.role IS DISTINCT FROM NEW.role;
    ELSE
        UPDATE @schema@.profiles p SET organization_id = NULL, role = 'member'
        WHERE p.id = OLD.user_id AND coalesce(p.organization_id, OLD.organization_id) = OLD.organization_id;
    END IF;
    RETURN NULL;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END
$$;
COMMENT ON FUNCTION follow_membership() IS
    'Trigger function of organization_members: the profile has the role in the current organization. A person who leaves that organization has no current one.';
CREATE OR REPLACE TRIGGER organization_members_follow_membership
    AFTER INSERT OR UPDATE OR DELETE ON organization_members
    FOR EACH ROW EXECUTE FUNCTION follow_membership();

CREATE OR REPLACE FUNCTION switch_organization(organization_id uuid) RETURNS organizations
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    chosen @schema@.organizations;
BEGIN
    -- The lock waits for an admin who is removing or demoting the caller. Otherwise follow_profile would undo that.
    SELECT o.* INTO chosen FROM @schema@.organizations o JOIN @schema@.organization_members m ON m.organization_id = o.id
    WHERE o.id = switch_organization.organization_id AND m.user_id = (SELECT @private@.caller_id()) FOR NO KEY UPDATE OF m;
    IF chosen.id IS NULL THEN
        RAISE EXCEPTION 'you belong to no organization "%"', switch_organization.organization_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Choose one of your rows of organization_members.';
    END IF;
    UPDATE @schema@.profiles p SET organization_id = chosen.id
    WHERE p.id = auth.uid() AND p.organization_id IS DISTINCT FROM chosen.id;
    RETURN chosen;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END
$$;
COMMENT ON FUNCTION switch_organization(uuid) IS
$$Makes one of the caller's organizations the current one, and returns it.
Arguments:
- organization_id: The organization.
Errors:
- 42501: The caller is not a member of the organization.
Example:
-- As Ada:
SELECT name FROM switch_organization(:'globex');$$;

CREATE OR REPLACE FUNCTION create_organization(name text, slug text) RETURNS organizations
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    founded @schema@.organizations;
BEGIN
    IF @private@.caller_id() IS NULL THEN
        RAISE EXCEPTION 'nobody is signed in'
            USING ERRCODE = 'insufficient_privilege', HINT = 'Sign in: the person who founds it is its first admin.';
    END IF;
    PERFORM @schema@.ensure_profile(auth.uid());
    INSERT INTO @schema@.organizations (name, slug) VALUES (create_organization.name, create_organization.slug)
    RETURNING * INTO founded;
    INSERT INTO @schema@.organization_members (organization_id, user_id, role) VALUES (founded.id, auth.uid(), 'admin');
    RETURN @schema@.switch_organization(founded.id);
END
$$;
COMMENT ON FUNCTION create_organization(text, text) IS
$$Creates an organization, and returns it.

The caller becomes its first admin, and it becomes the caller's current organization.
Arguments:
- name: The name, which must not be blank.
- slug: The unique name for addresses: lower-case letters, digits, `-`, `_`, `~` and, after the first character, `.`.
Errors:
- 23505: The slug is taken.
- 23514: The name or the slug is not valid.
- 42501: The caller is not signed in.
Example:
-- As Cleo:
SELECT name, slug FROM create_organization('Initech', 'initech');$$;

-- An owner's session that carries a person's claims acts as that person.
CREATE OR REPLACE FUNCTION acts_as_server() RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN community_core.is_service()
       AND (auth.uid() IS NULL OR 'service_role' IN (current_setting('role'), auth.jwt() ->> 'role')) IS TRUE;
END
$$;
COMMENT ON FUNCTION acts_as_server() IS
    'Checks whether the caller is the server, which has an admin''s rights in every organization. Stable. For other functions.';

CREATE OR REPLACE FUNCTION close_organization(slug text) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    closed_id uuid;
BEGIN
    SELECT o.id INTO closed_id FROM @schema@.organizations o
    WHERE o.slug = coalesce(community_core.clean_value('slug', close_organization.slug), close_organization.slug)
      AND (o.id = @schema@.administered_organization_id() OR @schema@.acts_as_server()) FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'you are not working as an admin of organization "%"', close_organization.slug
            USING ERRCODE = 'insufficient_privilege', HINT = 'Switch to the organization, or ask one of its admins.';
    END IF;
    -- The cascade may update the profiles first, but switch_organization locks a membership before its profile.
    PERFORM FROM @schema@.organization_members m WHERE m.organization_id = closed_id ORDER BY m.user_id FOR NO KEY UPDATE;
    DELETE FROM @schema@.organizations o WHERE o.id = closed_id;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END
$$;
COMMENT ON FUNCTION close_organization(text) IS
$$Deletes the caller's current organization with all its data.

The next `maintain()` erases the values of its customers, sales and activities from the audit log. A legal hold defers that.
The service can close any organization.
Arguments:
- slug: The organization's slug, which guards against closing the wrong one.
Errors:
- 42501: The slug is not that of the caller's current organization, or the caller is not an admin there.
Example:
-- As Ada:
SELECT close_organization('acme');
SELECT name FROM organizations;$$;
GRANT EXECUTE ON FUNCTION switch_organization(uuid), create_organization(text, text),
    close_organization(text) TO authenticated;
GRANT EXECUTE ON FUNCTION close_organization(text) TO service_role;

CREATE OR REPLACE FUNCTION colleagues(organization_id uuid DEFAULT NULL)
RETURNS TABLE (user_id uuid, full_name text, avatar_url text, role text)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    organization CONSTANT uuid := coalesce(colleagues.organization_id, @schema@.current_organization_id());
BEGIN
    IF organization = @schema@.current_organization_id() OR @schema@.acts_as_server() THEN
        RETURN QUERY
        SELECT p.id, p.full_name, p.avatar_url, m.role
        FROM @schema@.organization_members m JOIN @schema@.profiles p ON p.id = m.user_id
        WHERE m.organization_id = organization ORDER BY m.joined_at, p.id;
    END IF;
END
$$;
COMMENT ON FUNCTION colleagues(uuid) IS
$$Returns the name, picture and role of each member of the caller's current organization.

It includes members who have switched to another organization.
Arguments:
- organization_id: The organization, which the service must pass. A person gets rows of the current organization only.
Errors: None.
Example:
-- As Ben:
SELECT full_name, role FROM colleagues();$$;
GRANT EXECUTE ON FUNCTION colleagues(uuid) TO authenticated, service_role;
