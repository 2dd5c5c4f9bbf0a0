-- Builds one query for each queue of an installed module. It counts the rows that are due and those
-- that were abandoned, up to 10,000 each. A time before 1970 counts as 1970, because the age of
-- '-infinity' cannot be computed.
SELECT format(
    $check$SELECT %1$L, CASE WHEN age > 86400 THEN 'error' WHEN age > 900 OR failed > 0 THEN 'warn' ELSE 'ok' END, waiting::numeric,
        format('%%s wait, the oldest for %%s seconds; %%s were given up%%s', waiting, age, failed,
               CASE WHEN is_cut THEN '; not all rows were read' END),
        CASE WHEN age > 900 AND %4$L THEN 'Restart the worker that reads ' || %1$L || '.' END AS advice,
        CASE WHEN age > 900 AND %4$L THEN NULL
             WHEN failed > 0 THEN 'SELECT * FROM ' || %1$L || ' WHERE ' || %3$L
             WHEN age > 900 THEN 'CALL community_core.maintain()' END AS repair,
        CASE WHEN failed > 0 THEN 'to list the rows that failed' ELSE 'to process the rows now' END AS purpose
    FROM (SELECT least(count(since), 10000), coalesce(greatest(extract(epoch FROM now() - min(since)), 0), 0)::bigint, count(*) >= 10000
          FROM (%2$s) AS w (since)) AS w (waiting, age, is_cut),
         (SELECT count(*) FROM (SELECT FROM %1$s WHERE %3$s LIMIT 10000) AS f) AS f (failed)$check$,
    t.name, format(reading.query, w.view, t.name, q.is_open, q.open_since), q.failed, q.has_worker)
FROM community_state.module m JOIN (@declared@) AS q (module, name, waiting, failed, has_worker, is_open, open_since) ON q.module = m.module
-- Some views of waiting rows omit unfinished rows that cannot be processed yet, and a LIMIT on the
-- view would still read all of those. So the view is probed only for the 10,000 oldest unfinished
-- rows. Blocked rows gather among these, and could hide a backlog, so it is also probed for the
-- rows that have just passed the age of a warning or an error.
CROSS JOIN LATERAL (SELECT CASE WHEN q.is_open IS NULL
    THEN $$SELECT greatest(due_at, 'epoch') FROM %1$s WHERE due_at <= now() LIMIT 10000$$
    ELSE $$SELECT (SELECT greatest(v.due_at, 'epoch') FROM %1$s v WHERE v.id = chosen.id AND v.due_at <= now())
           FROM ((SELECT id FROM %2$s WHERE %3$s AND %4$I <= now() ORDER BY %4$I LIMIT 10000)
                 UNION (SELECT id FROM %2$s WHERE %3$s AND %4$I < now() - interval '901 seconds' ORDER BY %4$I DESC LIMIT 1000)
                 UNION (SELECT id FROM %2$s WHERE %3$s AND %4$I < now() - interval '86401 seconds' ORDER BY %4$I DESC LIMIT 1000)) AS chosen
           OFFSET 0$$ END) AS reading (query)
-- Require the view, because removing an optional part of a module drops its views but not its
-- tables.
CROSS JOIN LATERAL (
    SELECT format('%I.%I', m.schema || CASE WHEN o.is_private THEN '_private' ELSE '' END, o.relation)
    FROM (SELECT relation, (to_jsonb(o) -> 'is_private')::boolean AS is_private -- 0.2.0's registry lacks the column
          FROM community_state.module_object o
          WHERE (o.schema, o.origin, o.kind, o.relation) = (m.schema, 'module', 'view', q.waiting)) AS o
) AS w (view)
CROSS JOIN LATERAL (VALUES (format('%I.%I', m.schema, q.name)), (format('%I.%I', m.schema || '_private', q.name))) AS t (name)
WHERE m.removed_at IS NULL AND to_regclass(t.name) IS NOT NULL
ORDER BY m.schema, q.name
