SELECT r.parent || '.' || r.column_name, 'warn', 1::numeric,
       'the rows from before the rollup have not been counted',
       format('CALL community_core.validate_rollups(%L)', r.parent) AS repair, 'to count them' AS purpose
FROM community_core.rollups() r WHERE NOT r.validated ORDER BY r.parent, r.column_name
