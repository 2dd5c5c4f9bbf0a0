-- The check of one retention policy. $1: its name, $2: the rows that are due, $3: its cutoff, $4: the oldest age,
-- $5: the figures are those of a sample. Columns as in engines.sql.
SELECT 'retention_due', $1,
       CASE WHEN late > interval '7 days' THEN 'error' WHEN late > interval '36 hours' THEN 'warn' ELSE 'ok' END, $2::numeric, 'rows',
       format('%s%s rows%s should have left%s', CASE WHEN $2 = 1000 THEN 'at least ' END, $2, CASE WHEN $5 THEN ' of a sample' END,
              ', the oldest by ' || date_trunc('minute', late)),
       CASE WHEN late > interval '36 hours' THEN 'CALL community_core.apply_retention()' END
-- '-infinity' has no age.
FROM (SELECT CASE WHEN $2 > 0 THEN $3 - greatest($4, least($3, 'epoch')) END) AS oldest (late)
