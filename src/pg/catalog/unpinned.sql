-- Triggers of table $1 for event $2 and updated columns $3 whose code names a table or function without its schema.
WITH unpinned AS MATERIALIZED (
    -- Comments are no code. Nor are strings, unless the function executes them.
    SELECT t.tgname, t.tgoldtable, t.tgnewtable, f.oid, f.pronamespace,
           regexp_replace(f.prosrc, $$--[^\n]*|/\*([^*]|\*+[^*/])*\*+/|\mdistinct\s+from\M$$
                                    || CASE WHEN f.prosrc ~* $$\mexecute\M$$ THEN '' ELSE $$|'[^']*'$$ END, ' ', 'gi') AS code
    FROM pg_trigger t JOIN pg_proc f ON f.oid = t.tgfoid
    WHERE t.tgrelid = $1 AND t.tgtype::int & $2 <> 0 AND t.tgenabled IN ('O', 'A') AND NOT t.tgisinternal AND NOT t.tginitdeferred
      AND f.probin IS NULL AND NOT EXISTS (SELECT FROM unnest(f.proconfig) setting WHERE setting LIKE 'search_path=%')
      AND (cardinality($3) = 0 OR cardinality(t.tgattr::int2[]) = 0
           OR EXISTS (SELECT FROM pg_attribute a WHERE a.attrelid = $1 AND a.attnum = ANY (t.tgattr) AND a.attname = ANY ($3)))
), named AS MATERIALIZED (
    SELECT u.*, p.is_table, coalesce(m[1], lower(m[2]))::name AS name
    FROM unpinned u,
         (VALUES (true, $$\m(?:from|join|update|truncate|(?:insert|merge)\s+into)\s+(?:only\s+)?(?:"([^"]+)"|(\w+)\M)(?!\s*\.)$$),
                 (false, $$[^.\w"](?:"([^"]+)"|(\w+))(?=\s*\()$$)) AS p (is_table, pattern),
         regexp_matches(u.code, p.pattern, 'gi') m
)
SELECT DISTINCT ON (n.tgname) n.tgname::text,
       format('trigger %I on %s names %I without a schema, and fails when community_core writes the table',
              n.tgname, $1::regclass, n.name),
       format('ALTER FUNCTION %s SET search_path = %s, pg_temp', n.oid::regprocedure, found.schema::regnamespace)
FROM named n CROSS JOIN LATERAL (
    SELECT schema FROM (SELECT relnamespace FROM pg_class WHERE n.is_table AND relname = n.name AND relpersistence <> 't'
                        UNION ALL SELECT pronamespace FROM pg_proc WHERE NOT n.is_table AND proname = n.name) AS s (schema)
    ORDER BY schema <> 'pg_catalog'::regnamespace, schema <> n.pronamespace, schema LIMIT 1) found
WHERE found.schema NOT IN ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)
  AND n.name IS DISTINCT FROM n.tgoldtable AND n.name IS DISTINCT FROM n.tgnewtable
ORDER BY n.tgname, n.name
