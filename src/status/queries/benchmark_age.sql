SELECT b.name, CASE WHEN b.refreshed_at > now() - interval '7 days' THEN 'ok' ELSE 'warn' END,
       round(extract(epoch FROM now() - b.refreshed_at), 1), coalesce('refreshed at ' || b.refreshed_at, 'never refreshed'),
       CASE WHEN b.refreshed_at > now() - interval '7 days' THEN NULL ELSE format('SELECT community_core.refresh_benchmark(%L)', b.name) END AS repair,
       'to refresh it' AS purpose
FROM community_core.benchmarks() b ORDER BY b.name
