-- The check of one rollup. $1: its parent, $2: its column, $3: the sampled parents, $4: the wrong ones. Columns as in engines.sql.
SELECT 'counter_drift', $1 || '.' || $2, CASE $4 WHEN 0 THEN 'ok' ELSE 'error' END, $4::numeric, 'rows',
       format('%s of %s sampled parents are wrong', $4, $3),
       CASE WHEN $4 > 0 THEN format('SELECT community_core.recount_counters(%L)', $1) END
