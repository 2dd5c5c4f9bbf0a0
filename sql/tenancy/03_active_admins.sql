-- Refuses or reports an organization whose members have no active admin.

CREATE OR REPLACE FUNCTION @private@.has_active_admin(organization_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.organization_members m
                   WHERE m.organization_id = has_active_admin.organization_id AND m.role = 'admin' AND NOT @private@.is_closed_account(m.user_id));
END
$$;
COMMENT ON FUNCTION @private@.has_active_admin(uuid) IS
    'Internal. Checks whether an organization has an active admin. Stable.';

CREATE OR REPLACE FUNCTION @private@.oldest_active_member(organization_id uuid) RETURNS uuid
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN (SELECT m.user_id FROM @schema@.organization_members m
            WHERE m.organization_id = oldest_active_member.organization_id AND NOT @private@.is_closed_account(m.user_id)
            ORDER BY m.role <> 'member', m.joined_at, m.user_id LIMIT 1);
END
$$;
COMMENT ON FUNCTION @private@.oldest_active_member(uuid) IS
    'Internal. Returns the active member who joined first, or NULL. Other roles, such as viewer, come last. Stable.';

-- The trigger organizations_keep_an_admin applies to every caller, but admin_count includes
-- soft-deleted admins.
CREATE OR REPLACE FUNCTION @private@.require_active_admin(organization_id uuid) RETURNS void
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF @schema@.acts_as_server() OR @private@.has_active_admin(organization_id) THEN
        RETURN;
    ELSIF @private@.oldest_active_member(organization_id) IS NOT NULL THEN
        RAISE EXCEPTION 'organization "%" must keep an admin', (SELECT o.slug FROM @schema@.organizations o WHERE o.id = organization_id)
            USING ERRCODE = 'check_violation', CONSTRAINT = 'organizations_keep_an_admin',
                  HINT = 'Make an active member an admin first. The accounts of the other admins are closed.';
    END IF;
END
$$;
COMMENT ON FUNCTION @private@.require_active_admin(uuid) IS
    'Internal. Raises 23514 if active members have no active admin, unless the server calls. The caller has locked the organization. Stable.';

CREATE OR REPLACE FUNCTION check_admins()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT $name$@schema@.organizations $name$ || o.id, 'warn', 1::numeric, 'rows',
           format('organization "%s" has members but no active admin', o.slug),
           format('SELECT * FROM %s.organization_members WHERE organization_id = %L', $name$@schema@$name$, o.id)
               || @private@.sql_comment(format('to promote the active member who joined first: SELECT %s.set_member_role(%L, ''admin'', %L);',
                                               $name$@schema@$name$, candidate.user_id, o.id))
    FROM @schema@.organizations o, @private@.oldest_active_member(o.id) AS candidate (user_id)
    WHERE NOT @private@.has_active_admin(o.id) AND candidate.user_id IS NOT NULL
    ORDER BY o.id LIMIT 100;
$$;
COMMENT ON FUNCTION check_admins() IS
    'Internal. Reports up to 100 organizations that have active members but no active admin. Stable. For community_core.status().';
