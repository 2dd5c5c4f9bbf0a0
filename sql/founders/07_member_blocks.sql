-- Functions that block and unblock a member. A block is a row of founder_connections.

CREATE OR REPLACE FUNCTION block_member(member_id uuid) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    member CONSTANT uuid := @private@.caller_id();
BEGIN
    IF member IS NULL THEN
        RAISE EXCEPTION 'nobody is signed in' USING ERRCODE = 'insufficient_privilege',
            HINT = 'Block as the person who wants it.';
    END IF;
    FOR attempt IN 1..5 LOOP
        BEGIN
            INSERT INTO @schema@.founder_connections AS c (requester_id, recipient_id, status)
            VALUES (member, block_member.member_id, 'blocked')
            ON CONFLICT (LEAST(requester_id, recipient_id), GREATEST(requester_id, recipient_id))
            DO UPDATE SET status = 'blocked';
            RETURN;
        EXCEPTION WHEN unique_violation THEN
            -- As in request_connection.
            IF attempt = 5 THEN
                RAISE;
            END IF;
        END;
    END LOOP;
END;
$$;
COMMENT ON FUNCTION block_member(uuid) IS
$$Blocks a member, which prevents connections and messages between the two.

The block lasts until the caller calls `unblock_member`. A second call changes nothing.
Arguments:
- member_id: The member, by the id of the account.
Errors:
- 23503: The member does not exist.
- 23514: The member is the caller.
- 42501: The caller is not signed in.
Example:
-- As Ada:
SELECT block_member(:'ben');
SELECT status FROM founder_connections;$$;
GRANT EXECUTE ON FUNCTION block_member(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION unblock_member(member_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    member CONSTANT uuid := @private@.caller_id();
BEGIN
    UPDATE @schema@.founder_connections c SET blocked_by = pg_catalog.array_remove(c.blocked_by, member)
    WHERE LEAST(c.requester_id, c.recipient_id) = LEAST(member, unblock_member.member_id)
      AND GREATEST(c.requester_id, c.recipient_id) = GREATEST(member, unblock_member.member_id)
      AND member = ANY (c.blocked_by) AND pg_catalog.cardinality(c.blocked_by) = 2;
    IF FOUND THEN
        RETURN true;
    END IF;
    UPDATE @schema@.founder_connections c SET blocked_by = '{}', status = 'declined'
    WHERE LEAST(c.requester_id, c.recipient_id) = LEAST(member, unblock_member.member_id)
      AND GREATEST(c.requester_id, c.recipient_id) = GREATEST(member, unblock_member.member_id)
      AND c.blocked_by = ARRAY[member] AND c.declined_at IS NOT NULL;
    IF FOUND THEN
        RETURN true;
    END IF;
    DELETE FROM @schema@.founder_connections c
    WHERE LEAST(c.requester_id, c.recipient_id) = LEAST(member, unblock_member.member_id)
      AND GREATEST(c.requester_id, c.recipient_id) = GREATEST(member, unblock_member.member_id)
      AND c.blocked_by = ARRAY[member];
    RETURN FOUND;
EXCEPTION WHEN integrity_constraint_violation THEN @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION unblock_member(uuid) IS
$$Removes the caller's block of a member, and returns whether there was one.

The member's block of the caller stays. If no block is left, the two have no connection, and a request that was declined is declined again.
Arguments:
- member_id: The member, by the id of the account.
Errors: None.
Example:
-- As Ada:
SELECT block_member(:'ben');
SELECT unblock_member(:'ben');$$;
GRANT EXECUTE ON FUNCTION unblock_member(uuid) TO authenticated, service_role;
