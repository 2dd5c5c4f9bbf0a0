-- Pages of threads and messages, read in the order of an index. Under the policies, a query on the
-- tables sorts the whole history instead.

CREATE OR REPLACE FUNCTION inbox(before_at timestamptz DEFAULT NULL, before_id uuid DEFAULT NULL,
                                 page_size integer DEFAULT 20)
RETURNS SETOF direct_messages
LANGUAGE plpgsql STABLE ROWS 20
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan
SET enable_sort = off SET jit = off AS $$
BEGIN
    before_at := coalesce(before_at, 'infinity');
    before_id := coalesce(before_id, '00000000-0000-0000-0000-000000000000');
    RETURN QUERY
    (SELECT d.* FROM @schema@.direct_messages d
     WHERE d.initiator_id = auth.uid() AND (d.last_message_at, d.id) < (before_at, before_id)
     ORDER BY d.last_message_at DESC, d.id DESC LIMIT 100)
    UNION ALL
    (SELECT d.* FROM @schema@.direct_messages d
     WHERE d.recipient_id = auth.uid() AND (d.last_message_at, d.id) < (before_at, before_id)
     ORDER BY d.last_message_at DESC, d.id DESC LIMIT 100)
    ORDER BY last_message_at DESC, id DESC LIMIT least(greatest(page_size, 0), 100);
END;
$$;
COMMENT ON FUNCTION inbox(timestamptz, uuid, integer) IS
$$Returns a page of the caller's threads that have messages, the latest activity first.
Arguments:
- before_at, before_id: The `last_message_at` and `id` of the last thread of the previous page. NULL means the first page.
- page_size: The most rows to return, up to 100.
Errors: None.
Example:
-- As Ada:
SELECT status FROM inbox();$$;
GRANT EXECUTE ON FUNCTION inbox(timestamptz, uuid, integer) TO authenticated;

-- Runs as the owner, because the policy hides a message that its sender has deleted. If the row
-- itself is gone, a time-ordered id (version 7) still identifies the message that followed it.
CREATE OR REPLACE FUNCTION @private@.message_position(
    thread uuid, message uuid, OUT before_time timestamptz, OUT before_id uuid)
LANGUAGE plpgsql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM @schema@.direct_messages d
    WHERE d.id = thread AND (auth.uid() IN (d.initiator_id, d.recipient_id) OR community_core.is_service());
    IF NOT FOUND THEN
        RETURN;
    END IF;
    SELECT m.created_at, m.id INTO before_time, before_id FROM @schema@.direct_message_messages m
    WHERE m.id = message AND m.thread_id = thread;
    IF FOUND THEN
        RETURN;
    ELSIF substr(message::text, 15, 1) <> '7' THEN
        RAISE EXCEPTION 'there is no message % in thread %', message, thread
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Pass the id of another message of the previous page as before_id.';
    END IF;
    SELECT m.created_at, m.id INTO before_time, before_id FROM @schema@.direct_message_messages m
    WHERE m.thread_id = thread AND m.id > message AND substr(m.id::text, 15, 1) = '7' ORDER BY m.id LIMIT 1;
END;
$$;
COMMENT ON FUNCTION @private@.message_position(uuid, uuid) IS
    'Internal. Returns the sort keys before which the page after a message begins. NULLs mean the first page. Stable.';

CREATE OR REPLACE FUNCTION @private@.messages_before(thread uuid, before_time timestamptz,
                                                     before_id uuid, page_size integer)
RETURNS SETOF direct_message_messages
LANGUAGE plpgsql STABLE ROWS 50
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan
SET enable_sort = off SET jit = off AS $$
BEGIN
    before_time := coalesce(before_time, 'infinity');
    before_id := coalesce(before_id, 'ffffffff-ffff-ffff-ffff-ffffffffffff');
    RETURN QUERY SELECT m.* FROM @schema@.direct_message_messages m
    WHERE m.thread_id = thread AND (m.created_at, m.id) < (before_time, before_id)
    ORDER BY m.created_at DESC, m.id DESC LIMIT least(greatest(page_size, 0), 100);
END;
$$;
COMMENT ON FUNCTION @private@.messages_before(uuid, timestamptz, uuid, integer) IS
    'Internal. Reads the page of messages before a position, with the caller''s privileges. Stable.';
GRANT EXECUTE ON FUNCTION @private@.message_position(uuid, uuid),
    @private@.messages_before(uuid, timestamptz, uuid, integer) TO authenticated, service_role;

-- The body is parsed when the function is created, because callers cannot name a private function.
-- It selects whole rows, because * would omit the columns that the application adds later.
CREATE OR REPLACE FUNCTION thread_messages(thread_id uuid, before_id uuid DEFAULT NULL,
                                           page_size integer DEFAULT 50)
RETURNS SETOF direct_message_messages
LANGUAGE sql STABLE ROWS 50 SET search_path = pg_catalog, pg_temp
BEGIN ATOMIC
    SELECT @private@.messages_before(thread_messages.thread_id, p.before_time, p.before_id,
                                     thread_messages.page_size)
    FROM @private@.message_position(thread_messages.thread_id, thread_messages.before_id) AS p;
END;
COMMENT ON FUNCTION thread_messages(uuid, uuid, integer) IS
$$Returns a page of a thread's messages, newest first, by time and then by id.
Arguments:
- thread_id: The thread, by its id in `direct_messages`.
- before_id: The last message of the previous page, even if it has been deleted since. NULL means the first page.
- page_size: The most rows to return, up to 100.
Errors:
- 22023: `before_id` is an id of the client's choice that no row of the thread has.
Example:
-- As Ada:
SELECT body FROM thread_messages(:'thread');$$;
GRANT EXECUTE ON FUNCTION thread_messages(uuid, uuid, integer) TO authenticated, service_role;
