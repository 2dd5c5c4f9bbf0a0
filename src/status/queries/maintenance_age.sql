SELECT 'all', CASE WHEN max(m.finished_at) > now() - interval '26 hours' THEN 'ok' ELSE 'warn' END,
       round(extract(epoch FROM now() - max(m.finished_at)), 0),
       coalesce('last run at ' || max(m.finished_at), 'never run'),
       CASE WHEN max(m.finished_at) > now() - interval '26 hours' THEN NULL ELSE 'CALL community_core.maintain()' END AS repair,
       'run it now, and schedule it for every ten minutes' AS purpose,
       CASE WHEN max(m.finished_at) IS NULL THEN 'Maintenance has never run.' END AS heading,
       coalesce('The last run ended at ' || date_trunc('second', max(m.finished_at)) || '.', '') AS explanation
FROM community_state.maintenance m
