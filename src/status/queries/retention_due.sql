-- The finding for one retention policy. $1: its name, $2: the number of expired rows, $3: its
-- cutoff, $4: the timestamp of the oldest row, $5: whether only a sample was read.
SELECT $1,
       CASE WHEN late > interval '7 days' THEN 'error' WHEN late > interval '36 hours' THEN 'warn' ELSE 'ok' END, $2::numeric,
       format('%s%s rows%s should have left%s', CASE WHEN $2 = 1000 THEN 'at least ' END, $2, CASE WHEN $5 THEN ' of a sample' END,
              ', the oldest by ' || date_trunc('minute', late)),
       CASE WHEN late > interval '36 hours' THEN 'CALL community_core.apply_retention()' END AS repair,
       'to apply the policies now' AS purpose,
       format('The policy %s applies to at least %s rows. The oldest is overdue by %s.', $1, $2, date_trunc('minute', late)) AS explanation
-- Clamp the oldest timestamp, because the age of '-infinity' cannot be computed.
FROM (SELECT CASE WHEN $2 > 0 THEN $3 - greatest($4, least($3, 'epoch')) END) AS oldest (late)
