-- The functions that modules list in recurring/jobs.sql, with the columns of tasks.sql. Those of an
-- optional part that is not installed do not exist, and are skipped. So are the schemas $1, whose
-- adopted rows the owner has yet to confirm. A function that returns boolean works in batches.
SELECT 1, w.step, format(CASE WHEN is_batch THEN 'SELECT FROM %I.%s WHERE has_more' ELSE 'SELECT count(*) FROM %I.%s' END, m.schema, w.call),
       CASE WHEN is_batch THEN 'batches' END
FROM community_state.module m JOIN (@declared@) AS w (module, step, call) ON w.module = m.module
JOIN pg_proc f ON f.oid = to_regproc(format('%I.%I', m.schema, split_part(w.call, '(', 1))),
     LATERAL (SELECT f.prorettype = 'boolean'::regtype) AS result (is_batch)
WHERE m.removed_at IS NULL AND m.schema <> ALL ($1)
