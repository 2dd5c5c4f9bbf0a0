-- Tables with a retention policy whose expired values remain in an audit log.
WITH RECURSIVE argument AS MATERIALIZED (
    SELECT t.table_id AS relation, t.own_function AS engine, t.spec
    FROM @triggers@ t
    WHERE t.own_function IS NOT NULL AND (t.own_function IN ('retention_policy', 'stored_options') OR t.trigger_name = 'audit_record_insert')
), treated (policy_table, relation, columns, erases_log) AS (
    SELECT relation, relation, CASE WHEN spec ->> 'action' IN ('null', 'anonymize') THEN spec -> 'columns' END, spec @> '{"erases_log": true}'
    FROM argument WHERE engine = 'retention_policy'
    UNION
    SELECT p.policy_table, k.conrelid, NULL, p.erases_log FROM treated p
    JOIN pg_constraint k ON k.confrelid = p.relation AND k.confdeltype = 'c' AND k.conparentid = 0 WHERE p.columns IS NULL
), copied AS (
    SELECT DISTINCT p.policy_table, p.relation, r.spec @> '{"erasable": true}' AS is_erasable,
           (SELECT relowner FROM pg_class WHERE oid = p.relation) = c.relowner AND NOT EXISTS (
               SELECT FROM pg_class log JOIN pg_namespace n ON n.oid = log.relnamespace, pg_class own
               WHERE own.oid = p.relation AND log.relname = (r.spec ->> 'log')::name AND NOT pg_has_role(c.relowner, log.relowner, 'USAGE')
                 AND coalesce(n.nspname = (r.spec ->> 'schema')::name, n.oid = own.relnamespace)) AS has_same_owner,
           coalesce((SELECT o.spec ->> 'erase_log' = 'on' FROM argument o WHERE o.relation = p.policy_table AND o.engine = 'stored_options'),
                    p.erases_log AND NOT kept.has_history) AS erases, kept.has_history
    FROM treated p JOIN argument r ON r.relation = p.relation AND r.engine = 'audit_record'
    JOIN pg_class c ON c.oid = p.policy_table AND pg_has_role(c.relowner, 'USAGE'),
    -- Each entry of a log of whole rows has the cleared column, so erasing it ends the history of a row that stays.
    LATERAL (SELECT p.columns IS NOT NULL AND NOT r.spec @> '{"changes_only": true}') AS kept (has_history)
    WHERE p.columns IS NULL OR p.columns - ARRAY(SELECT jsonb_array_elements_text(r.spec -> 'exclude')) <> '{}'
)
SELECT policy_table::regclass::text, 'warn', count(DISTINCT relation)::numeric,
       'copies of expired values stay in the log of ' || string_agg(DISTINCT relation::regclass::text, ', ' ORDER BY relation::regclass::text),
       min(CASE WHEN NOT is_erasable THEN format('SELECT community_core.audit_changes(%L, erasable => true)', relation::regclass)
                WHEN NOT erases AND NOT has_history THEN format('SELECT community_core.set_option(%L, ''erase_log'', ''on'')', policy_table::regclass) END) AS repair,
       'to erase the copies when their rows expire' AS purpose,
       CASE WHEN bool_or(is_erasable AND has_history AND NOT erases) THEN ARRAY['to erase the whole history of each row whose values expire',
            format('SELECT community_core.set_option(%L, ''erase_log'', ''on'')', policy_table::regclass)] END AS choices,
       CASE WHEN NOT bool_and(has_same_owner) THEN 'Give the tables and their audit logs one owner.' END AS advice
FROM copied WHERE NOT (is_erasable AND erases AND has_same_owner) GROUP BY policy_table ORDER BY 1
