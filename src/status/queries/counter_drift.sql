-- The finding for one rollup. $1: its parent table, $2: its column, $3: the number of sampled rows,
-- $4: the number of those that differ from a recount, $5: true if those may be imported values.
SELECT $1 || '.' || $2, CASE WHEN $4 = 0 THEN 'ok' WHEN $5 THEN 'warn' ELSE 'error' END, $4::numeric,
       format('%s of %s sampled parents are wrong', $4, $3),
       CASE WHEN $4 > 0 THEN format('SELECT community_core.recount_counters(%L)', $1) END AS repair,
       'to correct all rows' AS purpose, CASE WHEN $5 THEN 'A rollup may hold imported values.' END AS heading,
       format('In %s.%I, %s of %s sampled rows differ from a recount.', $1, $2, $4, $3) AS explanation
