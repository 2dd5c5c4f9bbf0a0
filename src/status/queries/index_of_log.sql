-- The indexes that a large audit log lacks, one in each row.
SELECT concat_ws(' ', a.name, wanted.label), 'warn', 1::numeric, format(wanted.detail, l.reltuples::bigint),
       format('CREATE INDEX CONCURRENTLY ON %s (%s)%s', a.name, wanted.columns, ' WHERE ' || wanted.predicate) AS repair,
       'to create it' AS purpose
FROM (SELECT table_id, spec FROM @triggers@ t WHERE own_function = 'audit_append' OFFSET 0) t
JOIN pg_class l ON l.oid = t.table_id
-- The indexes for contexts and deletions are suggested only for a log with the default columns.
LEFT JOIN LATERAL (
    SELECT l.relname FROM pg_attribute
    WHERE attrelid = l.oid AND (attname, atttypid::regtype) IN (
        ('id', 'bigint'::regtype), ('table_name', 'text'::regtype), ('operation', 'text'::regtype), ('record_id', 'text'::regtype))
    HAVING count(*) = 4) ready_made ON true
CROSS JOIN LATERAL (VALUES
    (l.relname, NULL, 'happened_at', 'timestamptz'::regtype, NULL,
     'audit_table_at reads all of about %s entries, because no index begins with happened_at'),
    (ready_made.relname, 'contexts', 'context, id', 'text', 'octet_length(context) <= 1000',
     'the undo of a request reads up to %s entries, because the partial index on context is missing'),
    (ready_made.relname, 'deletions', 'table_name, id', 'text', 'operation = ''DELETE''::text',
     'a list of deleted rows reads up to %s entries, because the partial index of deletions is missing'),
    ((t.spec #>> '{side_tables,0}')::name, NULL, 'chain, sequence', 'text', 'erasure IS NOT NULL',
     'after an erasure, each cut and each slice of verification reads up to %s seals, because no index finds the orders')
) wanted (relation, label, columns, first_type, predicate, detail)
JOIN pg_class c ON (c.relnamespace, c.relname) = (l.relnamespace, wanted.relation)
JOIN pg_attribute f ON (f.attrelid, f.attname, f.atttypid) = (c.oid, split_part(wanted.columns, ',', 1), wanted.first_type),
     format('%s.%I', c.relnamespace::regnamespace, c.relname) AS a (name)
WHERE l.reltuples >= 100000 AND pg_has_role(l.relowner, 'USAGE')
  AND NOT EXISTS (SELECT FROM pg_index i JOIN pg_class x ON x.oid = i.indexrelid JOIN pg_am m ON m.oid = x.relam
                  WHERE i.indrelid = c.oid AND i.indkey[0] = f.attnum AND i.indisvalid AND m.amname = 'btree'
                    AND pg_get_expr(i.indpred, i.indrelid, true) IS NOT DISTINCT FROM wanted.predicate)
  -- A new log has an index on hashtext(context). That is enough unless the log has row-level
  -- security, under which readers cannot use it.
  AND NOT EXISTS (SELECT FROM pg_index i
                  WHERE wanted.label = 'contexts' AND NOT l.relrowsecurity AND i.indrelid = c.oid AND i.indkey[0] = 0 AND i.indisvalid
                    AND pg_get_expr(i.indexprs, i.indrelid) = 'hashtext(context)')
ORDER BY 1
