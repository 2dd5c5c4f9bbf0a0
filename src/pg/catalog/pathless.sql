-- Procedural triggers without a search path of their own that a write fires, each with its name, a sentence and the remedy.
-- $1: the table, $2: the event, $3: the updated columns, $4: the schemas of the caller's search path.
WITH RECURSIVE written (relation, event, columns) AS (
    SELECT $1, $2, $3 COLLATE "C"
    UNION
    -- A delete goes on through the actions of foreign keys. 8 is DELETE, and 16 is UPDATE.
    SELECT k.conrelid, CASE k.confdeltype WHEN 'c' THEN 8 ELSE 16 END,
           ARRAY(SELECT a.attname::text FROM pg_attribute a
                 WHERE a.attrelid = k.conrelid AND a.attnum = ANY (coalesce(k.confdelsetcols, k.conkey)) AND k.confdeltype <> 'c')
    FROM written w JOIN pg_constraint k ON k.confrelid = w.relation AND w.event = 8
    WHERE k.contype = 'f' AND k.confdeltype IN ('c', 'n', 'd') AND k.conparentid = 0
), fired AS (
    SELECT DISTINCT t.tgname, t.tgrelid, t.tgfoid
    FROM written w
    CROSS JOIN LATERAL (SELECT w.relation UNION SELECT relid::oid FROM pg_partition_tree(w.relation)) AS part (oid)
    JOIN pg_trigger t ON t.tgrelid = part.oid
    -- Of a partition's triggers, only its own row triggers are left.
    WHERE (t.tgrelid = w.relation OR t.tgtype & 1 = 1 AND t.tgparentid = 0)
      AND t.tgtype::int & w.event <> 0 AND t.tgenabled IN ('O', 'A') AND NOT t.tgisinternal AND NOT t.tginitdeferred
      AND (w.event <> 16 OR cardinality(w.columns) = 0 OR cardinality(t.tgattr::int2[]) = 0
           OR EXISTS (SELECT FROM pg_attribute a WHERE a.attrelid = t.tgrelid AND a.attnum = ANY (t.tgattr)
                                                   AND (a.attname = ANY (w.columns) OR a.attgenerated <> '')))
)
SELECT t.tgname::text,
       format('trigger %I on %s has no search path of its own, so it finds none of your tables, types and operators without a schema when community_core writes the table',
              t.tgname, t.tgrelid::regclass),
       format('ALTER FUNCTION %s SET search_path = %s', f.oid::regprocedure, concat(path.schemas || ', ', 'pg_temp'))
FROM fired t JOIN pg_proc f ON f.oid = t.tgfoid JOIN pg_language l ON l.oid = f.prolang AND l.lanispl
JOIN pg_class c ON c.oid = t.tgrelid
CROSS JOIN LATERAL (
    SELECT string_agg(quote_ident(n.nspname), ', ' ORDER BY array_position($4, n.nspname::text), n.oid <> f.pronamespace)
    FROM pg_namespace n
    WHERE (n.nspname::text = ANY ($4) OR n.oid IN (f.pronamespace, c.relnamespace)) AND n.nspname !~ '^pg_') AS path (schemas)
WHERE NOT EXISTS (SELECT FROM unnest(f.proconfig) setting WHERE setting LIKE 'search_path=%')
ORDER BY 2
