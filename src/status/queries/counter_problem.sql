SELECT r.parent || '.' || r.column_name, 'error', 1::numeric, r.problem,
       r.definition AS repair, 'restore any missing table or column, and create the rollup again' AS purpose
FROM community_core.rollups() r WHERE r.problem IS NOT NULL ORDER BY r.parent, r.column_name
