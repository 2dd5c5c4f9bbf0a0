-- Large logs in which audit_table_at reads every entry, because no B-tree begins with happened_at. Columns as in engines.sql.

SELECT 'index', a.log, 'warn', 1::numeric, 'indexes',
       format('audit_table_at reads all of about %s entries, because no index begins with happened_at', c.reltuples::bigint),
       format('CREATE INDEX CONCURRENTLY ON %s (happened_at)', a.log)
FROM pg_class c
JOIN pg_attribute h ON (h.attrelid, h.attname, h.atttypid) = (c.oid, 'happened_at', 'timestamptz'::regtype),
     format('%s.%I', c.relnamespace::regnamespace, c.relname) AS a (log)
WHERE c.oid IN (SELECT table_id FROM @triggers@ t WHERE own_function = 'audit_append')
  AND c.reltuples >= 100000 AND pg_has_role(c.relowner, 'USAGE')
  AND NOT EXISTS (SELECT FROM pg_index i JOIN pg_class x ON x.oid = i.indexrelid JOIN pg_am m ON m.oid = x.relam
                  WHERE i.indrelid = c.oid AND i.indkey[0] = h.attnum AND i.indisvalid AND i.indpred IS NULL AND m.amname = 'btree')
ORDER BY a.log;
