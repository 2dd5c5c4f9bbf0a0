-- Lists the tables that a DELETE of table $1 writes through the actions of foreign keys, and $1
-- itself. Each has the columns that SET NULL or SET DEFAULT updates, or none if rows are deleted.
WITH RECURSIVE written (relation, columns) AS (
    SELECT $1, '{}'::text[] COLLATE "C"
    UNION
    SELECT k.conrelid,
           ARRAY(SELECT a.attname::text FROM pg_attribute a
                 WHERE a.attrelid = k.conrelid AND a.attnum = ANY (coalesce(k.confdelsetcols, k.conkey)) AND k.confdeltype <> 'c')
    FROM written w JOIN pg_constraint k ON k.confrelid = w.relation AND w.columns = '{}'
    WHERE k.contype = 'f' AND k.confdeltype IN ('c', 'n', 'd') AND k.conparentid = 0
)
SELECT relation, columns FROM written
