-- Derives the memberships from the profiles that were there before the module. Triggers copy a
-- role between invitations, memberships and profiles, so all three get the same list of roles.

CREATE OR REPLACE FUNCTION @private@.role_checks(table_name text)
RETURNS TABLE (constraint_name name, roles text[])
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp SET standard_conforming_strings = on
SET quote_all_identifiers = off AS $$
    SELECT c.conname, ARRAY(SELECT replace(literal[1], $q$''$q$, $q$'$q$)
                            FROM regexp_matches(pg_get_constraintdef(c.oid), $q$'((?:[^']|'')*)'$q$, 'g') AS literal)
    FROM pg_constraint c
    WHERE c.conrelid = to_regclass($name$@schema@.$name$ || role_checks.table_name)
      AND starts_with(pg_get_constraintdef(c.oid), 'CHECK ((role = ANY (ARRAY[');
$$;
COMMENT ON FUNCTION @private@.role_checks(text) IS
    'Internal. Returns the constraints of a table that have the form CHECK (role IN (...)), each with its roles. Stable.';

CREATE OR REPLACE FUNCTION @private@.allow_roles(roles text[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    narrow record;
BEGIN
    FOR narrow IN
        SELECT t.name AS table_name, c.constraint_name,
               (SELECT string_agg(DISTINCT quote_literal(r.role), ', ') FROM unnest(c.roles || allow_roles.roles) AS r (role)) AS literals
        FROM unnest('{organization_invitations, organization_members, profiles}'::text[]) AS t (name), @private@.role_checks(t.name) c
        WHERE NOT c.roles @> allow_roles.roles
    LOOP
        EXECUTE format('ALTER TABLE %1$s.%2$I DROP CONSTRAINT %3$I, ADD CONSTRAINT %3$I CHECK (role IN (%4$s))',
                       $name$@schema@$name$, narrow.table_name, narrow.constraint_name, narrow.literals);
    END LOOP;
END;
$$;
COMMENT ON FUNCTION @private@.allow_roles(text[]) IS
    'Internal. Adds roles to the CHECK constraints of profiles, memberships and invitations. Locks a table only if it lacks one of them. Volatile.';

CREATE OR REPLACE FUNCTION @private@.derive_memberships(people uuid[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    resume text;
BEGIN
    PERFORM @private@.allow_roles(ARRAY(
        SELECT unnest(c.roles) FROM @private@.role_checks('profiles') c
        UNION SELECT p.role FROM @schema@.profiles p WHERE p.id = ANY (people) AND p.role IS NOT NULL));
    -- The row locks keep a person from leaving between the read and the write. A person who has any
    -- membership was not adopted: the membership that the profile names has been moved elsewhere.
    people := ARRAY(
        SELECT p.id FROM @schema@.profiles p JOIN @schema@.organizations o ON o.id = p.organization_id
        WHERE p.id = ANY (people)
          AND NOT EXISTS (SELECT FROM @schema@.organization_members m WHERE m.user_id = p.id)
        ORDER BY p.id FOR SHARE OF p);
    IF people = '{}' THEN
        RETURN;
    END IF;
    resume := @private@.pause_triggers($name$@schema@.organizations$name$, '{organizations_keep_an_admin}')
           || @private@.pause_triggers($name$@schema@.organization_members$name$, '{}');
    INSERT INTO @schema@.organization_members (organization_id, user_id, role, joined_at)
    SELECT p.organization_id, p.id, coalesce(p.role, 'member'), coalesce(p.created_at, now()) FROM @schema@.profiles p
    WHERE p.id = ANY (people) ON CONFLICT DO NOTHING;
    EXECUTE resume;
END;
$$;
COMMENT ON FUNCTION @private@.derive_memberships(uuid[]) IS
    'Internal. Makes these people members of the organization in their profile, with the profile''s role. Volatile.';

-- The installer adds a missing CHECK only after the last topic file, when allow_roles can no longer
-- extend it. So add it now, with the roles in use, and then give each table the roles of the others.
DO $$
DECLARE
    unchecked text;
    literals  text;
    all_roles text[];
BEGIN
    FOR unchecked IN
        SELECT t.name FROM unnest('{organization_invitations, organization_members, profiles}'::text[]) AS t (name)
        WHERE NOT EXISTS (SELECT FROM @private@.role_checks(t.name))
          AND NOT EXISTS (SELECT FROM pg_constraint c WHERE c.conrelid = to_regclass(t.name) AND c.conname = t.name || '_role_check')
    LOOP
        EXECUTE format($query$SELECT string_agg(DISTINCT ', ' || quote_literal(role), '') FROM %I WHERE role NOT IN ('admin', 'member')$query$,
                       unchecked) INTO literals;
        EXECUTE format($command$ALTER TABLE %I ADD CONSTRAINT %I CHECK (role IN ('admin', 'member'%s))$command$,
                       unchecked, unchecked || '_role_check', literals);
    END LOOP;
    -- A separate statement, because PostgreSQL cannot alter profiles while a query reads it.
    all_roles := ARRAY(
        SELECT unnest(c.roles)
        FROM unnest('{organization_invitations, organization_members, profiles}'::text[]) AS t (name), @private@.role_checks(t.name) c
        UNION SELECT p.role FROM profiles p WHERE p.role IS NOT NULL);
    PERFORM @private@.allow_roles(all_roles);
END
$$;
SELECT @private@.derive_memberships(ARRAY(SELECT id FROM profiles
                                          WHERE organization_id IS NOT NULL));

CREATE OR REPLACE FUNCTION check_adopted_rows(adopted text[])
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT $name$@schema@.profiles$name$, 'warn', count(*)::numeric, 'rows',
           'these people have an organization but no row in organization_members, so they have no access to it; their roles: '
               || left(string_agg(DISTINCT p.role, ', '), 200),
           format('SELECT community_core.install_module(''tenancy'', %L)', (parse_ident($name$@schema@$name$))[1])
    FROM @schema@.profiles p
    WHERE 'profiles' = ANY (check_adopted_rows.adopted) AND p.organization_id IS NOT NULL
      AND NOT EXISTS (SELECT FROM @schema@.organization_members m WHERE m.user_id = p.id)
    HAVING count(*) > 0;
$$;
COMMENT ON FUNCTION check_adopted_rows(text[]) IS
    'Internal. Counts the adopted profiles without their membership. Stable. For community_core.status().';
