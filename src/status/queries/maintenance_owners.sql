-- Tables that maintain() skips, because it acts as the owner of community_state, who lacks their
-- owner's privileges. Retention policies run as the caller of maintain(), who may have more
-- privileges, so a table's policies are not reported once one has a stored result.
SELECT 'tables of ' || quote_ident(o.rolname), 'warn', count(*)::numeric,
       format('maintain() acts as %I, and leaves out %s', current_user, string_agg(t.name, ', ' ORDER BY t.name)),
       CASE WHEN o.rolsuper THEN ARRAY['if that role may own them',
           string_agg(format('ALTER TABLE %s OWNER TO %I', t.name, current_user), '; ' ORDER BY t.name)] END AS choices,
       CASE WHEN NOT o.rolsuper THEN format('GRANT %I TO %I', o.rolname, current_user) END AS repair,
       'to include them' AS purpose, 'Maintenance skips the tables of a role.' AS heading
FROM (SELECT DISTINCT c.oid::regclass::text, c.relowner
      FROM @triggers@ t JOIN pg_class c ON c.oid = t.table_id
      WHERE NOT t.is_inherited AND c.relpersistence <> 't'
        AND t.own_function IN ('maintain_new_parent', 'audit_append', 'benchmark_changed', 'maintain_mutual_choice', 'retention_policy')
        AND NOT pg_has_role(c.relowner, 'USAGE')
        AND (t.own_function <> 'retention_policy' OR NOT EXISTS (
            SELECT FROM community_state.maintenance m
            WHERE starts_with(m.task, format('CALL community_core.apply_retention() -- %s ', translate(c.oid::regclass::text, E'\n\r', '  ')))))) AS t (name, owner)
JOIN pg_roles o ON o.oid = t.owner
GROUP BY o.rolname, o.rolsuper ORDER BY o.rolname
