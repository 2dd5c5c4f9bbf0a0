SELECT c.schema, 'warn', count(*)::numeric,
       format('left by the upgrade at %s: %s', min(c.queued_at), string_agg(c.step, ' ' ORDER BY c.ordinal)),
       'CALL community_core.catch_up()' AS repair, 'to finish them' AS purpose
FROM community_state.catch_up c JOIN community_state.module m ON m.schema = c.schema AND m.removed_at IS NULL
GROUP BY c.schema ORDER BY c.schema
