-- Checks of rollups, as their owner. Columns as in engines.sql.

SELECT 'counter_problem', r.parent || '.' || r.column_name, 'error', 1::numeric, 'counters', r.problem, r.definition
FROM community_core.rollups() r WHERE r.problem IS NOT NULL ORDER BY r.parent, r.column_name;

SELECT 'rollup_not_validated', r.parent || '.' || r.column_name, 'warn', 1::numeric, 'counters',
       'the rows from before the rollup have not been counted', format('CALL community_core.validate_rollups(%L)', r.parent)
FROM community_core.rollups() r WHERE NOT r.validated ORDER BY r.parent, r.column_name;
