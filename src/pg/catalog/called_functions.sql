-- Describes the functions $1, which table $2 uses, in the columns of pathless.sql.
SELECT NULL::oid, c.oid, f.proname::text, format('function %s, which %s uses,', f.oid::regprocedure, c.oid::regclass),
       f.oid::regprocedure::text, f.pronamespace,
       ARRAY(SELECT nspname::text FROM pg_namespace WHERE oid IN (f.pronamespace, c.relnamespace) ORDER BY oid <> f.pronamespace),
       false, f.oid
FROM pg_proc f JOIN pg_class c ON c.oid = $2
WHERE f.oid = ANY ($1)
