-- Pagination of messages. A plain query on founder_messages would sort all of the caller's
-- messages, because sent and received ones are found through different indexes.

CREATE OR REPLACE FUNCTION inbox(member_id uuid DEFAULT NULL, before_id uuid DEFAULT NULL,
                                 page_size integer DEFAULT 50)
RETURNS SETOF founder_messages
LANGUAGE plpgsql STABLE ROWS 50
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan
SET enable_sort = off SET jit = off AS $$
DECLARE
    before_at timestamptz := 'infinity';
BEGIN
    IF before_id IS NOT NULL THEN
        SELECT m.created_at INTO before_at FROM @schema@.founder_messages m WHERE m.id = before_id;
        IF NOT FOUND THEN
            RAISE EXCEPTION 'there is no message % that you can read', before_id
                USING ERRCODE = 'invalid_parameter_value', HINT = 'Read the messages from the top.';
        END IF;
    END IF;
    before_id := coalesce(before_id, 'ffffffff-ffff-ffff-ffff-ffffffffffff');
    IF member_id IS NULL THEN
        RETURN QUERY
        (SELECT m.* FROM @schema@.founder_messages m
         WHERE m.sender_id = auth.uid()
           AND (m.created_at, m.id) < (before_at, before_id) ORDER BY m.created_at DESC, m.id DESC LIMIT 100)
        UNION ALL
        (SELECT m.* FROM @schema@.founder_messages m
         WHERE m.recipient_id = auth.uid()
           -- Marking them as read would send the blocked person a receipt.
           AND (m.is_read OR m.sender_id <> ALL (ARRAY(SELECT @schema@.blocked_members())))
           AND (m.created_at, m.id) < (before_at, before_id) ORDER BY m.created_at DESC, m.id DESC LIMIT 100)
        ORDER BY created_at DESC, id DESC LIMIT least(greatest(page_size, 0), 100);
    ELSE
        RETURN QUERY
        (SELECT m.* FROM @schema@.founder_messages m
         WHERE m.sender_id = auth.uid() AND m.recipient_id = member_id
           AND (m.created_at, m.id) < (before_at, before_id) ORDER BY m.created_at DESC, m.id DESC LIMIT 100)
        UNION ALL
        (SELECT m.* FROM @schema@.founder_messages m
         WHERE m.sender_id = member_id AND m.recipient_id = auth.uid()
           AND (m.created_at, m.id) < (before_at, before_id) ORDER BY m.created_at DESC, m.id DESC LIMIT 100)
        ORDER BY created_at DESC, id DESC LIMIT least(greatest(page_size, 0), 100);
    END IF;
END;
$$;
COMMENT ON FUNCTION inbox(uuid, uuid, integer) IS
$$Returns a page of the messages that the caller sent or received, newest first.

The unread messages of a member whom the caller blocks appear only if `member_id` names that member.
Arguments:
- member_id: The other member of one conversation. NULL means all conversations.
- before_id: The last message of the previous page. NULL means the first page.
- page_size: The most rows to return, up to 100.
Errors:
- 22023: `before_id` is not a message that the caller can read.
Example:
-- As Ada:
SELECT content, is_read FROM inbox(:'ben');$$;
GRANT EXECUTE ON FUNCTION inbox(uuid, uuid, integer) TO authenticated;
