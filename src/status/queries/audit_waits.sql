-- Audit logs whose writers wait for each other, and that can have more lanes (parallel hash
-- chains). The extension counts each commit that waits for a row of the log's head table as a scan
-- of that table's TOAST table, so pg_stat_get_numscans returns the number of waits.
SELECT a.log, CASE WHEN w.waits < 10000 THEN 'ok' ELSE 'warn' END, w.waits::numeric,
       format('%s of %s commits waited for another writer of their chain', w.waits, w.commits),
       format('SELECT community_core.set_option(%L, ''lanes'', ''64'')', a.log) AS repair,
       'to give the log more parallel hash chains' AS purpose
FROM (SELECT table_name, side_table FROM community_core.side_tables()) AS a (log, side)
JOIN pg_class c ON c.relname = (parse_ident(a.side))[2]::name AND c.relnamespace = to_regnamespace(quote_ident((parse_ident(a.side))[1])),
     LATERAL (SELECT pg_stat_get_numscans(c.reltoastrelid), pg_stat_get_tuples_updated(c.oid)) AS w (waits, commits)
WHERE CASE WHEN w.waits >= greatest(20, w.commits / 10)
           THEN EXISTS (SELECT FROM community_core.options(a.log::regclass) o WHERE o.name = 'lanes' AND o.value <> '64') END
ORDER BY a.log
