-- The tables, views, identity sequences and functions that the event trigger's statement has
-- created or replaced. Columns: the kind as in defaclobjtype, the oid, the schema's oid and name,
-- the name and the columns. A sequence has the name and columns of its table.
WITH created AS MATERIALIZED (
    SELECT classid, objid FROM pg_event_trigger_ddl_commands() WHERE starts_with(command_tag, 'CREATE') AND NOT in_extension
)
SELECT CASE c.relkind WHEN 'S' THEN 'S' ELSE 'r' END, c.oid, n.oid, n.nspname::text, t.relname::text,
       ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = t.oid AND attnum > 0)
FROM created JOIN pg_class c ON c.oid = created.objid JOIN pg_namespace n ON n.oid = c.relnamespace
LEFT JOIN pg_depend d ON c.relkind = 'S' AND (d.classid, d.objid, d.deptype) = (created.classid, c.oid, 'i')
JOIN pg_class t ON t.oid = coalesce(d.refobjid, c.oid)
WHERE created.classid = 'pg_class'::regclass AND t.relkind IN ('r', 'p', 'v')
UNION ALL
SELECT 'f', f.oid, n.oid, n.nspname::text, f.proname::text, '{}'
FROM created JOIN pg_proc f ON f.oid = created.objid JOIN pg_namespace n ON n.oid = f.pronamespace
WHERE created.classid = 'pg_proc'::regclass
