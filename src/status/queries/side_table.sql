SELECT s.side_table, CASE s.problem WHEN 'missing' THEN 'error' ELSE 'warn' END, 1::numeric,
       format(CASE s.problem WHEN 'missing' THEN 'does not exist, and %s needs it' ELSE 'a schema tool could drop it, and %s needs it' END, s.table_name),
       CASE s.problem WHEN 'missing' THEN format('Restore the table, or repeat the call that set the feature up on %s.', s.table_name) END AS advice,
       CASE s.problem WHEN 'unprotected' THEN 'SELECT community_core.protect_side_tables()' END AS repair,
       'to protect all internal tables' AS purpose
FROM community_core.side_tables() s WHERE s.problem IS NOT NULL ORDER BY s.side_table
