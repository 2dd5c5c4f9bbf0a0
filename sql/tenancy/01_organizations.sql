-- Organizations, profiles and memberships. A person can belong to several organizations and works
-- in one of them, the current one. Every other row of the module belongs to one organization, and
-- only that organization's people see it.

CREATE TABLE organizations (
    id                    uuid        NOT NULL DEFAULT gen_random_uuid(),
    name                  text        NOT NULL,
    slug                  text        NOT NULL,
    admin_count           integer     NOT NULL DEFAULT 0,
    ai_monthly_budget_usd numeric(10,4),
    created_at            timestamptz NOT NULL DEFAULT now(),
    updated_at            timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT organizations_pkey PRIMARY KEY (id),
    CONSTRAINT organizations_name_check CHECK (@private@.is_visible_text(name)),
    CONSTRAINT organizations_slug_check CHECK (slug ~ '^[a-z0-9_~-][a-z0-9._~-]*$'),
    CONSTRAINT organizations_ai_monthly_budget_usd_check CHECK (ai_monthly_budget_usd >= 0)
);
COMMENT ON TABLE organizations IS
    'The tenants. Members read their own organizations. create_organization creates one, and close_organization deletes it.';
COMMENT ON COLUMN organizations.slug IS
    'Names the organization in a URL: lower-case letters, digits and - _ . ~, with no dot at its start. Unique among all, so a taken one is refused.';
COMMENT ON COLUMN organizations.admin_count IS
    'The number of its admins, including soft-deleted accounts. Maintained by the counter engine.';
COMMENT ON COLUMN organizations.ai_monthly_budget_usd IS
    'The budget for AI in one calendar month (UTC), in US dollars; NULL: no limit. Written by the service role.';
SELECT community_core.create_value_rules('organizations',
    '{"name": "name", "slug": "slug", "ai_monthly_budget_usd": "finite"}', quota => 'groups',
    checks => '{"organizations_slug_check": "slug must consist of letters a to z, digits and the signs - _ . ~, and not begin with a dot"}');
CREATE UNIQUE INDEX idx_organizations_slug ON organizations (slug);

CREATE TABLE profiles (
    id              uuid        NOT NULL DEFAULT auth.uid(),
    email           text        NOT NULL,
    full_name       text,
    avatar_url      text,
    organization_id uuid,
    role            text        NOT NULL DEFAULT 'member',
    created_at      timestamptz NOT NULL DEFAULT now(),
    updated_at      timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT profiles_pkey PRIMARY KEY (id),
    CONSTRAINT profiles_id_fkey FOREIGN KEY (id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT profiles_organization_id_fkey
        FOREIGN KEY (organization_id) REFERENCES organizations (id) ON DELETE SET NULL,
    CONSTRAINT profiles_role_check CHECK (role IN ('admin', 'member'))
);
COMMENT ON TABLE profiles IS
    'People, one row per user, with the organization in which each works now. Created by the application, or at the first use.';
COMMENT ON COLUMN profiles.id IS 'The user, as in auth.users.';
COMMENT ON COLUMN profiles.email IS 'The address of the account; follows auth.users.';
COMMENT ON COLUMN profiles.organization_id IS
    'The person''s current organization, which switch_organization changes. If the server sets it directly, the person becomes a member of that organization.';
COMMENT ON COLUMN profiles.role IS
    'The person''s role in the current organization, such as admin or member. The module ignores it while organization_id is NULL.';
SELECT community_core.create_value_rules('profiles', '{"full_name": "name", "avatar_url": "link"}');
-- A table that was there before may lack the addresses.
UPDATE profiles AS p SET email = u.email FROM auth.users AS u WHERE u.id = p.id AND p.email IS NULL;
-- An adopted profiles may have other roles. The first installation then creates profiles_role_check
-- with those roles too, unless the table already has such a constraint.
DO $$
DECLARE
    others text;
BEGIN
    IF to_regprocedure('current_organization_id()') IS NOT NULL OR EXISTS (
        SELECT FROM pg_constraint c
        WHERE c.conrelid = to_regclass('profiles')
          AND (c.conname = 'profiles_role_check' OR pg_get_constraintdef(c.oid) ~ '^CHECK \(\(role = ANY (?=.*''admin'')(?=.*''member'')')
    ) THEN
        RETURN;
    END IF;
    SELECT string_agg(DISTINCT quote_literal(role), ', ') INTO others FROM profiles WHERE role NOT IN ('admin', 'member');
    IF others IS NOT NULL THEN
        EXECUTE format('ALTER TABLE profiles ADD CONSTRAINT profiles_role_check CHECK (role IN (''admin'', ''member'', %s))', others);
    END IF;
END
$$;
CREATE INDEX idx_profiles_user_org ON profiles (organization_id, id);

CREATE TABLE organization_members (
    id              uuid        NOT NULL DEFAULT gen_random_uuid(),
    organization_id uuid        NOT NULL,
    user_id         uuid        NOT NULL,
    role            text        NOT NULL DEFAULT 'member',
    joined_at       timestamptz NOT NULL DEFAULT now(),
    -- With the primary key (organization_id, user_id), PostgREST would see a second, many-to-many
    -- relationship between profiles and organizations, and embedding would be ambiguous.
    CONSTRAINT organization_members_pkey PRIMARY KEY (id),
    CONSTRAINT organization_members_organization_id_user_id_key UNIQUE (organization_id, user_id),
    CONSTRAINT organization_members_organization_id_fkey
        FOREIGN KEY (organization_id) REFERENCES organizations (id) ON DELETE CASCADE,
    CONSTRAINT organization_members_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES profiles (id) ON DELETE CASCADE,
    CONSTRAINT organization_members_role_check CHECK (role IN ('admin', 'member'))
);
COMMENT ON TABLE organization_members IS
    'Members of organizations, with the same roles as profiles. Changed by accept_invitation, set_member_role and remove_member.';
SELECT community_core.create_value_rules('organization_members');
SELECT community_core.protect_columns('organization_members',
    immutable => '{organization_id, user_id}');
CREATE INDEX organization_members_user_id_idx ON organization_members (user_id, joined_at);

-- Policies call these two functions instead of reading profiles. A policy of profiles that reads
-- profiles recurses endlessly (42P17). They return one value, not a set, so that an index on
-- (organization_id, created_at) also gives the order. They are in PL/pgSQL, which caches plans.
-- The profile only chooses among the memberships, so it gives no access without one.
CREATE OR REPLACE FUNCTION current_organization_id() RETURNS uuid
LANGUAGE plpgsql STABLE PARALLEL SAFE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN (SELECT m.organization_id FROM @schema@.profiles p
            JOIN @schema@.organization_members m ON m.organization_id = p.organization_id AND m.user_id = p.id
            WHERE p.id = (SELECT @private@.caller_id()));
END
$$;
COMMENT ON FUNCTION current_organization_id() IS
$$Returns the id of the caller's current organization, or NULL if the caller has none.
Errors: None.
Example:
-- As Ben:
SELECT name FROM organizations WHERE id = current_organization_id();$$;

CREATE OR REPLACE FUNCTION administered_organization_id() RETURNS uuid
LANGUAGE plpgsql STABLE PARALLEL SAFE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN (SELECT m.organization_id FROM @schema@.profiles p
            JOIN @schema@.organization_members m ON m.organization_id = p.organization_id AND m.user_id = p.id
            WHERE p.id = (SELECT @private@.caller_id()) AND m.role = 'admin');
END
$$;
COMMENT ON FUNCTION administered_organization_id() IS
$$Returns the id of the caller's current organization if the caller is an admin there, and otherwise NULL.
Errors: None.
Example:
-- As Ada:
SELECT name FROM organizations WHERE id = administered_organization_id();$$;
GRANT EXECUTE ON FUNCTION current_organization_id(), administered_organization_id()
    TO authenticated, service_role;

-- All devices of a person share the current organization. A laptop that still shows Acme must not
-- write to Globex because the person has switched on a phone.
CREATE OR REPLACE FUNCTION @private@.default_organization_id() RETURNS uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    caller      CONSTANT uuid := @private@.caller_id();
    memberships CONSTANT bigint := (SELECT count(*) FROM @schema@.organization_members m WHERE m.user_id = caller);
BEGIN
    IF memberships > 1 THEN
        RAISE EXCEPTION 'the organization is unknown: you belong to % organizations', memberships
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Pass organization_id.';
    END IF;
    RETURN @schema@.current_organization_id();
END
$$;
COMMENT ON FUNCTION @private@.default_organization_id() IS
    'Internal. Returns the current organization, for a write that names none. Raises 22023 if the caller belongs to several. Stable.';
GRANT EXECUTE ON FUNCTION @private@.default_organization_id() TO authenticated, service_role;

CREATE POLICY organization_members_select_people ON organization_members
    FOR SELECT TO authenticated
    USING (user_id = (SELECT @private@.caller_id())
           OR organization_id = (SELECT current_organization_id()));
-- People read their current organization, and the others to which they can switch.
CREATE POLICY organizations_select_people ON organizations
    FOR SELECT TO authenticated
    USING (id = (SELECT current_organization_id())
           OR id = ANY (ARRAY(SELECT m.organization_id FROM organization_members m
                              WHERE m.user_id = (SELECT @private@.caller_id()))));
CREATE POLICY organizations_update_admins ON organizations
    FOR UPDATE TO authenticated
    USING (id = (SELECT administered_organization_id()))
    WITH CHECK (id = (SELECT administered_organization_id()));
SELECT community_core.protect_columns('organizations', maintained => '{admin_count, updated_at}',
    server => '{ai_monthly_budget_usd, created_at}');

CREATE POLICY profiles_select_people ON profiles
    FOR SELECT TO authenticated
    USING (organization_id = (SELECT current_organization_id()) OR id = (SELECT @private@.caller_id()));
CREATE POLICY profiles_insert_own ON profiles
    FOR INSERT TO authenticated
    WITH CHECK (id = (SELECT @private@.caller_id()) OR community_core.refuse_other_person(tableoid, 'id'));
CREATE POLICY profiles_update_own_and_admins ON profiles
    FOR UPDATE TO authenticated
    USING (organization_id = (SELECT administered_organization_id()) OR id = (SELECT @private@.caller_id()))
    WITH CHECK (organization_id = (SELECT administered_organization_id())
                OR id = (SELECT @private@.caller_id()));
SELECT community_core.protect_columns('profiles', maintained => '{updated_at}',
    server => '{email, created_at}',
    functions => '{"organization_id": "switch_organization(organization_id)", "role": "set_member_role(member_id, role)"}');

-- The last admin stays, unless everybody leaves. The count is exact under any concurrency, because
-- the counter engine locks the organization before it changes it. So the rule is kept where the
-- count changes.
CREATE OR REPLACE FUNCTION keep_an_admin() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF EXISTS (SELECT FROM @schema@.organization_members m WHERE m.organization_id = NEW.id) THEN
        RAISE EXCEPTION 'organization "%" must keep an admin', NEW.slug
            USING ERRCODE = 'check_violation', CONSTRAINT = 'organizations_keep_an_admin',
                  HINT = 'Make another member an admin first, or close the organization.';
    END IF;
    RETURN NEW;
END
$$;
COMMENT ON FUNCTION keep_an_admin() IS
    'Trigger function: refuses (23514) to leave the members of an organization without an admin.';
CREATE OR REPLACE TRIGGER organizations_keep_an_admin
    BEFORE UPDATE OF admin_count ON organizations FOR EACH ROW
    WHEN (OLD.admin_count > 0 AND NEW.admin_count = 0)
    EXECUTE FUNCTION keep_an_admin();

SELECT community_core.create_rollup('@schema@.organizations', 'admin_count', 'count(*)', '@schema@.organization_members',
    child_key => '{organization_id}', parent_key => '{id}', filter => $$role = 'admin'$$);
