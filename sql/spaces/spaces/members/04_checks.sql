-- Checks of the caller's rights in one space. Each reads a few rows by key, whatever the size of
-- the site. A policy that judges many rows calls them through community_core.memoized. They are in
-- PL/pgSQL, which keeps plans: an SQL function with SET or SECURITY DEFINER is planned again in
-- each query.

CREATE OR REPLACE FUNCTION may_see_space(space_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM @schema@.spaces s WHERE s.id = may_see_space.space_id
        AND (s.visibility <> 'private' OR EXISTS (SELECT FROM @private@.known_spaces k WHERE k.space_id = may_see_space.space_id)
             OR @schema@.is_staff()));
END;
$$;
COMMENT ON FUNCTION may_see_space(uuid) IS
$$Checks whether the caller can find a space: it is not private, or the caller belongs to it or is staff.
Arguments:
- space_id: The space.
Errors: None.
Example:
-- As a guest:
SELECT may_see_space(:'space');$$;
GRANT EXECUTE ON FUNCTION may_see_space(uuid) TO anon, authenticated, service_role;

CREATE OR REPLACE FUNCTION may_read_space(space_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM @schema@.spaces s WHERE s.id = space_id AND (s.visibility = 'public' OR @schema@.is_staff());
    IF NOT FOUND AND auth.uid() IS NOT NULL THEN
        -- With all columns of the view, the plan is the index scan alone.
        PERFORM m.* FROM @schema@.own_memberships m WHERE m.space_id = may_read_space.space_id;
    END IF;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION may_read_space(uuid) IS
$$Checks whether the caller can read the content of a space: it is public, or the caller is an active member or staff.
Arguments:
- space_id: The space.
Errors: None.
Example:
-- As a guest:
SELECT may_read_space(:'space');$$;
GRANT EXECUTE ON FUNCTION may_read_space(uuid) TO anon, authenticated, service_role;

CREATE OR REPLACE FUNCTION @private@.is_banned(person_id uuid, place uuid) RETURNS boolean
LANGUAGE plpgsql STABLE
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    PERFORM FROM @schema@.active_sanctions s
    WHERE s.profile_id = person_id AND (s.type = 'site_ban' OR (s.type = 'space_ban' AND s.space_id = place));
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION @private@.is_banned(uuid, uuid) IS
    'Checks whether a person is banned from a space or the site now. Stable. For functions.';

CREATE OR REPLACE FUNCTION @private@.is_barred(person_id uuid, place uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
BEGIN
    RETURN @private@.is_closed_account(person_id) OR @private@.is_banned(person_id, place);
END;
$$;
COMMENT ON FUNCTION @private@.is_barred(uuid, uuid) IS
    'Internal. Checks whether a person is soft-deleted, or banned from the site or the space. A shadow ban does not count, or it would show. Stable.';

CREATE OR REPLACE VIEW @private@.writable_spaces WITH (security_invoker = true) AS
SELECT m.space_id AS id, m.profile_id
FROM space_members m
WHERE (m.status = 'active' OR m.banned_until <= now())
  -- Every write runs this query, and few people have ever had a sanction, so NOT EXISTS usually
  -- avoids the call. OFFSET 0 keeps the planner from hashing the whole table.
  AND (NOT EXISTS (SELECT FROM sanctions s WHERE s.profile_id = m.profile_id OFFSET 0)
       OR NOT @private@.is_banned(m.profile_id, m.space_id));
COMMENT ON VIEW @private@.writable_spaces IS
    'The spaces in which each person is an active member without a ban. For functions.';

CREATE OR REPLACE FUNCTION may_write_in(space_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM @private@.writable_spaces w WHERE w.id = space_id AND w.profile_id = auth.uid();
    -- This is caller_id written out, because every post, comment and vote would pay for the call.
    RETURN FOUND AND NOT community_core.is_anonymous_guest() AND community_core.is_living_account(auth.uid()) IS TRUE;
END;
$$;
COMMENT ON FUNCTION may_write_in(uuid) IS
$$Checks whether the caller is an active member of a space, and is banned neither there nor from the site.
Arguments:
- space_id: The space.
Errors: None.
Example:
-- As Cleo:
SELECT may_write_in(:'space');$$;
GRANT EXECUTE ON FUNCTION may_write_in(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION may_take_part(space_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN @private@.caller_id() IS NOT NULL AND @schema@.may_read_space(space_id)
        AND NOT @private@.is_banned(auth.uid(), space_id)
        AND NOT EXISTS (SELECT FROM @schema@.space_members m
                        WHERE m.profile_id = auth.uid() AND m.space_id = may_take_part.space_id AND m.status = 'banned');
END;
$$;
COMMENT ON FUNCTION may_take_part(uuid) IS
$$Checks whether the caller may take part in the workshops and events of a space.

The caller must be signed in, able to read the space, and not banned.
Arguments:
- space_id: The space.
Errors: None.
Example:
-- As Cleo:
SELECT may_take_part(:'space');$$;
GRANT EXECUTE ON FUNCTION may_take_part(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION may_moderate(space_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF @schema@.is_staff() THEN
        RETURN EXISTS (SELECT FROM @schema@.spaces s WHERE s.id = space_id);
    END IF;
    PERFORM FROM @schema@.space_members m
    WHERE m.space_id = may_moderate.space_id AND m.profile_id = auth.uid() AND m.role IN ('owner', 'moderator');
    RETURN FOUND AND NOT @private@.is_shut_out();
END;
$$;
COMMENT ON FUNCTION may_moderate(uuid) IS
$$Checks whether the caller is an owner or moderator of a space, or is staff.
Arguments:
- space_id: The space.
Errors: None.
Example:
-- As Ada:
SELECT may_moderate(:'space');$$;
GRANT EXECUTE ON FUNCTION may_moderate(uuid) TO authenticated, service_role;
