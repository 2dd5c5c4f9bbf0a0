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

CREATE OR REPLACE FUNCTION thread_messages(thread_id uuid, before_id uuid DEFAULT NULL,
                                           page_size integer DEFAULT 50)
RETURNS SETOF direct_message_messages
LANGUAGE plpgsql STABLE ROWS 50
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan
SET enable_sort = off SET jit = off AS $$
BEGIN
    RETURN QUERY SELECT m.* FROM @schema@.direct_message_messages m
    WHERE m.thread_id = thread_messages.thread_id AND m.id < coalesce(before_id, 'ffffffff-ffff-ffff-ffff-ffffffffffff')
    ORDER BY m.id DESC LIMIT least(greatest(page_size, 0), 100);
END;
$$;
COMMENT ON FUNCTION thread_messages(uuid, uuid, integer) IS
$$Returns a page of a thread's messages, newest first.
Arguments:
- thread_id: The thread, by its id in `direct_messages`.
- before_id: The last message of the previous page. NULL means the first page.
- page_size: The most rows to return, up to 100.
Errors: None.
Example:
-- As Ada:
SELECT body FROM thread_messages(:'thread');$$;
GRANT EXECUTE ON FUNCTION thread_messages(uuid, uuid, integer) TO authenticated, service_role;
