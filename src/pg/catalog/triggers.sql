-- The triggers of the database, for queries that join them with other catalogs. The planner leaves
-- out the unused columns.
SELECT t.oid, t.tgrelid AS table_id, t.tgname AS trigger_name, t.tgfoid AS function_id, t.tgconstraint AS constraint_id,
       -- NULL unless the function is one of the extension.
       f.proname AS own_function,
       t.tgenabled IN ('O', 'A') AS is_enabled,
       CASE t.tgenabled WHEN 'O' THEN 'enabled' WHEN 'D' THEN 'disabled' WHEN 'R' THEN 'replica' ELSE 'always' END AS state,
       t.tgisinternal AS is_internal, t.tgparentid <> 0 AS is_inherited,
       t.tgtype & 3 = 3 AS is_before_row, t.tgtype & 4 = 4 AS is_on_insert, t.tgtype & 16 = 16 AS is_on_update,
       -- Each argument ends with a zero byte.
       t.tgargs AS arguments,
       -- Read it only for the triggers of a feature, because other arguments need not be JSON.
       CASE t.tgnargs WHEN 1 THEN convert_from(substr(t.tgargs, 1, length(t.tgargs) - 1), getdatabaseencoding())::jsonb END AS spec
FROM pg_trigger t LEFT JOIN pg_proc f ON f.oid = t.tgfoid AND f.pronamespace = (SELECT to_regnamespace('community_core'))
