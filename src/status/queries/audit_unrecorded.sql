-- Partitions of an audited table that lack its audit triggers. Statements that write directly to
-- such a partition are not audited.
SELECT t.table_id::regclass::text, CASE count(c.oid) WHEN 0 THEN 'ok' ELSE 'error' END, count(c.oid)::numeric,
       coalesce('not recorded by its own name: ' || string_agg(c.oid::regclass::text, ', ' ORDER BY c.oid), 'every partition is recorded'),
       CASE WHEN count(c.oid) > 0 THEN ARRAY['to audit these partitions too, with the same log, mapping and exclusions',
                                             format('SELECT community_core.audit_changes(%L)', t.table_id::regclass)] END AS choices
FROM @triggers@ t JOIN pg_class r ON r.oid = t.table_id AND r.relkind = 'p'
CROSS JOIN LATERAL pg_partition_tree(t.table_id) p
LEFT JOIN pg_class c ON c.oid = p.relid AND c.relkind <> 'f'
     AND NOT EXISTS (SELECT FROM @triggers@ o WHERE o.table_id = p.relid AND o.function_id = t.function_id AND o.trigger_name = t.trigger_name)
WHERE t.function_id = (SELECT to_regprocedure('community_core.audit_record()')) AND t.trigger_name = 'audit_record_insert' AND pg_has_role(r.relowner, 'USAGE')
GROUP BY t.table_id
