-- Procedural triggers without a search path of their own that a write fires.
-- $1: the table, $2: the event (4 is INSERT, 8 DELETE and 16 UPDATE), $3: the updated columns.
WITH RECURSIVE reached (relation, event, columns, part) AS (
    SELECT $1, $2, $3 COLLATE "C", $1
    UNION
    -- pg_partition_tree() would lock every partition. An INSERT (4) does not reach inheritance
    -- children.
    SELECT r.relation, r.event, r.columns, i.inhrelid FROM reached r JOIN pg_inherits i ON i.inhparent = r.part
    WHERE r.event <> 4 OR (SELECT relispartition FROM pg_class WHERE oid = i.inhrelid)
), fired AS (
    SELECT DISTINCT t.oid, t.tgname, t.tgrelid, t.tgfoid, t.tginitdeferred
    FROM reached w CROSS JOIN LATERAL (SELECT * FROM pg_trigger WHERE tgrelid = w.part OFFSET 0) t
    -- On a partition, only row triggers fire. Skip those cloned from its parent.
    WHERE (t.tgrelid = w.relation OR t.tgtype & 1 = 1 AND t.tgparentid = 0)
      AND t.tgtype::int & w.event <> 0 AND t.tgenabled IN ('O', 'A') AND NOT t.tgisinternal
      AND (w.event <> 16 OR cardinality(w.columns) = 0 OR cardinality(t.tgattr::int2[]) = 0
           OR EXISTS (SELECT FROM pg_attribute a WHERE a.attrelid = t.tgrelid AND a.attnum = ANY (t.tgattr)
                                                   AND (a.attname = ANY (w.columns) OR a.attgenerated <> '')))
)
SELECT t.oid, t.tgrelid, t.tgname::text, format('trigger %I on %s', t.tgname, t.tgrelid::regclass),
       f.oid::regprocedure::text, f.pronamespace,
       ARRAY(SELECT nspname::text FROM pg_namespace WHERE oid IN (f.pronamespace, c.relnamespace) ORDER BY oid <> f.pronamespace),
       t.tginitdeferred, f.oid
FROM fired t JOIN pg_proc f ON f.oid = t.tgfoid JOIN pg_language l ON l.oid = f.prolang AND l.lanispl
JOIN pg_class c ON c.oid = t.tgrelid
WHERE NOT EXISTS (SELECT FROM unnest(f.proconfig) setting WHERE setting LIKE 'search_path=%')
