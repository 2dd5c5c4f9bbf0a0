-- Lists the installed modules that lack some of their personal data declarations. An export then
-- fails, because following only foreign keys would reveal reports and shadow bans to their target.
SELECT m.schema FROM community_state.module m
WHERE m.module <> 'identity' AND m.removed_at IS NULL AND (
    SELECT bool_and(EXISTS (
        SELECT FROM @triggers@ t WHERE t.trigger_name = o.name::name
          AND t.table_id = to_regclass(format('%I.%I', o.schema || CASE WHEN o.is_private THEN '_private' ELSE '' END, o.relation))))
    FROM community_state.module_object o
    WHERE o.schema = m.schema AND o.origin = 'module' AND o.kind = 'trigger' AND o.name LIKE 'personal\_data\_%') IS NOT TRUE
