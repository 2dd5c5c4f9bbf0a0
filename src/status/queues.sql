-- One check for each queue of an installed module: rows that wait for a worker now, and rows that it has given up. Counting
-- ends at 10,000. A time before 1970 counts as 1970, because '-infinity' has no age.
SELECT format(
    $check$SELECT 'queue', %1$L, CASE WHEN age > 86400 THEN 'error' WHEN age > 900 OR failed > 0 THEN 'warn' ELSE 'ok' END, waiting::numeric, 'rows',
        format('%%s wait, the oldest for %%s seconds; %%s were given up', waiting, age, failed),
        CASE WHEN age > 900 AND %4$L THEN 'Restart the worker that reads %1$s.'
             WHEN failed > 0 THEN 'SELECT * FROM %1$s WHERE ' || %3$L
             WHEN age > 900 THEN 'CALL community_core.maintain()' END
    FROM (SELECT count(*), coalesce(greatest(extract(epoch FROM now() - min(since)), 0), 0)::bigint
          FROM (SELECT greatest(due_at, 'epoch') FROM %2$s WHERE due_at <= now() LIMIT 10000) AS w (since)) AS w (waiting, age),
         (SELECT count(*) FROM (SELECT FROM %1$s WHERE %3$s LIMIT 10000) AS f) AS f (failed)$check$,
    t.name, w.view, q.failed, q.has_worker)
FROM community_state.module m JOIN (@declared@) AS q (module, name, waiting, failed, has_worker) ON q.module = m.module
-- A part that was removed leaves its tables, but no views.
CROSS JOIN LATERAL (
    SELECT format('%I.%I', m.schema || CASE WHEN o.is_private THEN '_private' ELSE '' END, o.relation)
    FROM (SELECT relation, (to_jsonb(o) -> 'is_private')::boolean AS is_private -- 0.2.0's registry lacks the column
          FROM community_state.module_object o
          WHERE (o.schema, o.origin, o.kind, o.relation) = (m.schema, 'module', 'view', q.waiting)) AS o
) AS w (view)
CROSS JOIN LATERAL (VALUES (format('%I.%I', m.schema, q.name)), (format('%I.%I', m.schema || '_private', q.name))) AS t (name)
WHERE m.removed_at IS NULL AND to_regclass(t.name) IS NOT NULL
ORDER BY m.schema, q.name
