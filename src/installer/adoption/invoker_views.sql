-- The qualified names of table $1 and of the views that read it with the caller's privileges.
WITH RECURSIVE reader (id) AS (
    SELECT to_regclass($1)::oid
    UNION
    SELECT v.oid FROM reader
    JOIN pg_depend d ON d.refclassid = 'pg_class'::regclass AND d.refobjid = reader.id AND d.classid = 'pg_rewrite'::regclass
    JOIN pg_rewrite r ON r.oid = d.objid
    JOIN pg_class v ON v.oid = r.ev_class
    WHERE (SELECT o.option_value::boolean FROM pg_options_to_table(v.reloptions) o WHERE o.option_name = 'security_invoker')
)
SELECT id::regclass::text FROM reader WHERE id IS NOT NULL
