-- Functions that end a membership.

CREATE OR REPLACE FUNCTION leave_space(space_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- A ban outlasts leaving.
    DELETE FROM @schema@.space_members m
    WHERE m.space_id = leave_space.space_id AND m.profile_id = auth.uid() AND m.status <> 'banned';
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION leave_space(uuid) IS
$$Ends the caller's membership, request or invitation, and returns whether there was one.

The membership of a banned person stays.
Arguments:
- space_id: The space.
Errors:
- 23514: The caller is the last active owner.
Example:
-- As Ben:
SELECT leave_space(:'space');$$;
GRANT EXECUTE ON FUNCTION leave_space(uuid) TO authenticated;

CREATE OR REPLACE FUNCTION remove_member(space_id uuid, profile_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.require_moderator(remove_member.space_id, 'remove a member');
    DELETE FROM @schema@.space_members m
    WHERE m.space_id = remove_member.space_id AND m.profile_id = remove_member.profile_id
      AND m.role = 'member' AND m.status <> 'banned';
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION remove_member(uuid, uuid) IS
$$Ends a membership, declines a request or withdraws an invitation, and returns whether there was one.

Demote an owner or a moderator before you remove them. The membership of a banned person stays.
Arguments:
- space_id: The space.
- profile_id: The person, by the id of the account.
Errors:
- 42501: The caller does not moderate the space.
Example:
-- As Ada:
SELECT remove_member(:'space', :'ben');$$;
GRANT EXECUTE ON FUNCTION remove_member(uuid, uuid) TO authenticated, service_role;
