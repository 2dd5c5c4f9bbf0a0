-- Lists of the spaces that the caller may read, write, moderate or own, and the sanctions that
-- restrict them. A policy uses a list only to find the caller's own rows by an index. To judge one
-- space, it calls a function of 04_checks.sql.

-- This is a view instead of a function, so that the planner can apply the outer query's conditions
-- and read only one person's sanctions.
CREATE OR REPLACE VIEW active_sanctions WITH (security_invoker = true) AS
SELECT s.id, s.space_id, s.profile_id, s.type, s.target_type, s.target_id, s.expires_at
FROM sanctions s
WHERE s.status IN ('active', 'appealed') AND (s.expires_at IS NULL OR s.expires_at > now())
  -- A sanction whose person and content were deleted has no effect.
  AND num_nonnulls(s.profile_id, s.target_id) > 0;
COMMENT ON VIEW active_sanctions IS
    'The sanctions that hold now: neither reversed nor expired. For functions and service_role.';
GRANT SELECT ON active_sanctions TO service_role;

CREATE OR REPLACE FUNCTION is_site_banned() RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.active_sanctions s
                   WHERE s.profile_id = auth.uid() AND s.type = 'site_ban');
END;
$$;
COMMENT ON FUNCTION is_site_banned() IS
$$Checks whether the caller is banned from the whole site.
Errors: None.
Example:
-- As Ben:
SELECT is_site_banned();$$;
GRANT EXECUTE ON FUNCTION is_site_banned() TO authenticated, service_role;

CREATE OR REPLACE FUNCTION @private@.is_shut_out() RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN @private@.caller_id() IS NULL OR @schema@.is_site_banned();
END;
$$;
COMMENT ON FUNCTION @private@.is_shut_out() IS
    'Checks whether the caller''s memberships give no access: the caller is a guest, soft-deleted, or banned from the site. Stable. For policies.';
GRANT EXECUTE ON FUNCTION @private@.is_shut_out() TO anon, authenticated, service_role;

CREATE OR REPLACE VIEW @private@.known_spaces AS
SELECT m.space_id FROM space_members m
WHERE m.profile_id = auth.uid() AND (m.status <> 'banned' OR m.banned_until <= now())
  AND NOT (SELECT @private@.is_shut_out());
COMMENT ON VIEW @private@.known_spaces IS
    'The spaces that the caller has joined, has asked to join or is invited to. For policies.';
GRANT SELECT ON @private@.known_spaces TO anon, authenticated;

CREATE OR REPLACE FUNCTION visible_space_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT s.id FROM @schema@.spaces s WHERE s.visibility <> 'private' OR (SELECT @schema@.is_staff())
    UNION ALL
    SELECT k.space_id FROM @private@.known_spaces k;
END;
$$;
COMMENT ON FUNCTION visible_space_ids() IS
$$Returns the ids of the spaces that the caller can find: those that are not private, and the caller's own.

Staff get all spaces.
Errors: None.
Example:
-- As a guest:
SELECT name FROM spaces WHERE id IN (SELECT visible_space_ids());$$;
GRANT EXECUTE ON FUNCTION visible_space_ids() TO anon, authenticated, service_role;

-- The view reads space_members with its owner's privileges. That is safe because it shows only the
-- caller's rows.
CREATE OR REPLACE VIEW own_memberships WITH (security_barrier = true) AS
SELECT m.space_id, m.role
FROM space_members m
WHERE m.profile_id = auth.uid() AND (m.status = 'active' OR m.banned_until <= now())
  AND NOT (SELECT @private@.is_shut_out());
COMMENT ON VIEW own_memberships IS
    'The spaces in which the caller is an active member, with the caller''s role in each. A person who is soft-deleted or banned from the site has none.';
GRANT SELECT ON own_memberships TO service_role;

CREATE OR REPLACE FUNCTION readable_space_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT s.id FROM @schema@.spaces s WHERE s.visibility = 'public' OR (SELECT @schema@.is_staff())
    UNION ALL
    SELECT m.space_id FROM @schema@.own_memberships m;
END;
$$;
COMMENT ON FUNCTION readable_space_ids() IS
$$Returns the ids of the spaces whose content the caller can read: public ones, and those with the caller as an active member.

Staff get all spaces.
Errors: None.
Example:
-- As a guest:
SELECT name FROM spaces WHERE id IN (SELECT readable_space_ids());$$;
GRANT EXECUTE ON FUNCTION readable_space_ids() TO anon, authenticated, service_role;

CREATE OR REPLACE FUNCTION writable_space_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT m.space_id FROM @schema@.own_memberships m
    WHERE NOT EXISTS (SELECT FROM @schema@.active_sanctions s
                      WHERE s.profile_id = (SELECT auth.uid())
                        AND (s.type = 'site_ban' OR (s.type = 'space_ban' AND s.space_id = m.space_id)));
END;
$$;
COMMENT ON FUNCTION writable_space_ids() IS
$$Returns the ids of the spaces in which the caller is an active member and is not banned.
Errors: None.
Example:
-- As Ben:
SELECT name FROM spaces WHERE id IN (SELECT writable_space_ids());$$;
GRANT EXECUTE ON FUNCTION writable_space_ids() TO authenticated, service_role;

CREATE OR REPLACE FUNCTION moderated_space_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT m.space_id FROM @schema@.space_members m
    WHERE m.profile_id = (SELECT auth.uid()) AND m.role IN ('owner', 'moderator') AND NOT (SELECT @private@.is_shut_out())
    UNION ALL
    SELECT s.id FROM @schema@.spaces s WHERE (SELECT @schema@.is_staff());
END;
$$;
COMMENT ON FUNCTION moderated_space_ids() IS
$$Returns the ids of the spaces that the caller owns or moderates.

Staff get all spaces.
Errors: None.
Example:
-- As Ada:
SELECT name FROM spaces WHERE id IN (SELECT moderated_space_ids());$$;
GRANT EXECUTE ON FUNCTION moderated_space_ids() TO authenticated, service_role;

CREATE OR REPLACE FUNCTION owned_space_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT m.space_id FROM @schema@.space_members m
    WHERE m.profile_id = (SELECT auth.uid()) AND m.role = 'owner' AND NOT (SELECT @private@.is_shut_out())
    UNION ALL
    SELECT s.id FROM @schema@.spaces s WHERE (SELECT @schema@.is_staff());
END;
$$;
COMMENT ON FUNCTION owned_space_ids() IS
$$Returns the ids of the spaces that the caller owns.

Staff get all spaces.
Errors: None.
Example:
-- As Ada:
SELECT name FROM spaces WHERE id IN (SELECT owned_space_ids());$$;
GRANT EXECUTE ON FUNCTION owned_space_ids() TO authenticated, service_role;

-- Policies read this view with the owner's rights. App roles cannot name it, since they have no
-- USAGE on its schema.
CREATE OR REPLACE VIEW @private@.shadow_bans WITH (security_barrier = true) AS
SELECT s.profile_id AS author_id, s.space_id
FROM sanctions s
WHERE s.type = 'shadow_ban' AND s.status IN ('active', 'appealed')
  AND (s.expires_at IS NULL OR s.expires_at > now())
  AND s.profile_id IS DISTINCT FROM auth.uid() AND s.profile_id IS NOT NULL;
COMMENT ON VIEW @private@.shadow_bans IS
    'Shadow bans that hold now, with their space (NULL: everywhere), except the caller''s own. For policies.';
GRANT SELECT ON @private@.shadow_bans TO anon, authenticated, service_role;

-- The policy of audit_logs uses this to hide from moderators their own shadow bans and the reports
-- about them.
CREATE OR REPLACE FUNCTION @private@.cases_against_caller() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY SELECT s.id FROM @schema@.sanctions s WHERE s.profile_id = auth.uid() AND s.type = 'shadow_ban';
    -- Reports come with a later part of the module.
    IF to_regclass('@schema@.reports') IS NOT NULL THEN
        RETURN QUERY SELECT r.id FROM @schema@.reports r WHERE r.reported_id = auth.uid();
    END IF;
END;
$$;
COMMENT ON FUNCTION @private@.cases_against_caller() IS
    'Returns the ids of the shadow bans of the caller, past ones included, and of reports about the caller. For the policy of the log. Stable.';
GRANT EXECUTE ON FUNCTION @private@.cases_against_caller() TO authenticated;

-- To avoid a call for each row, policies first read the shadow-banned authors once per query, and
-- call this function only for rows by those authors.
CREATE OR REPLACE FUNCTION @private@.is_hidden(author_id uuid, space_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE COST 10 SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @private@.shadow_bans b
                   WHERE b.author_id = is_hidden.author_id
                     AND (b.space_id IS NULL OR b.space_id = is_hidden.space_id))
       AND NOT @schema@.may_moderate(is_hidden.space_id);
END;
$$;
COMMENT ON FUNCTION @private@.is_hidden(uuid, uuid) IS
    'Checks whether a shadow ban hides an author''s writing in a space from the caller. The author and moderators of the space see it. NULL gives false. Stable. For policies.';
GRANT EXECUTE ON FUNCTION @private@.is_hidden(uuid, uuid) TO anon, authenticated, service_role;
