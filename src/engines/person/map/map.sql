-- Lists the declared columns of the personal data map, and the undeclared columns of modules'
-- tables whose foreign keys lead to a user's id. Returns the table, the settings as JSON, and the
-- ON DELETE action.
WITH RECURSIVE declared AS (
    SELECT t.table_id AS relation, k.key AS name, spec
    FROM pg_depend d
    CROSS JOIN LATERAL (SELECT table_id, spec FROM @triggers@ t WHERE (t.oid, t.function_id) = (d.objid, d.refobjid) OFFSET 0) t
    CROSS JOIN LATERAL jsonb_each(spec -> 'columns') k
    WHERE d.classid = 'pg_trigger'::regclass AND d.refclassid = 'pg_proc'::regclass
      AND d.refobjid = (SELECT to_regprocedure('community_core.personal_data_entry()')) AND k.value ? 'key'
), own AS MATERIALIZED (
    SELECT c.oid AS relation, o.is_private, o.columns
    FROM (SELECT schema, relation, is_private, array_agg(name) AS columns FROM community_state.module_object
          WHERE kind = 'column' AND origin = 'module' AND schema <> 'auth' GROUP BY 1, 2, 3) o
    JOIN pg_namespace n ON n.nspname = (o.schema || CASE WHEN o.is_private THEN '_private' ELSE '' END)::name
    JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = o.relation::name
), person (relation, number, action) AS (
    SELECT a.attrelid, a.attnum, 'c'::"char" FROM pg_attribute a
    WHERE a.attname = 'id' AND a.attrelid = ANY (to_regclass('auth.users')::oid || ARRAY(
        SELECT to_regclass(format('%I.users', m.schema))::oid FROM community_state.module m WHERE m.module = 'linkup'))
    UNION
    SELECT k.conrelid, k.conkey[array_position(k.confkey, p.number)], k.confdeltype
    FROM person p JOIN pg_constraint k ON k.confrelid = p.relation AND p.number = ANY (k.confkey)
), reference AS (
    SELECT p.relation, (SELECT attname::text FROM pg_attribute WHERE (attrelid, attnum) = (p.relation, p.number)) AS name,
           min(translate(p.action::text, 'r', 'a')) AS action
    FROM person p GROUP BY p.relation, p.number
), implied AS (
    SELECT o.relation, r.name, jsonb_build_object(
        'holds', 'person', 'exported', NOT o.is_private, 'stays', false,
        'columns', jsonb_build_object(r.name, '["key"]'::jsonb)) AS spec
    FROM reference r JOIN own o ON o.relation = r.relation AND r.name = ANY (o.columns)
    WHERE (r.relation, r.name) NOT IN (SELECT relation, name FROM declared)
), hidden AS MATERIALIZED (
    -- Exclude the columns that the application added to a module's table and that the role
    -- authenticated may not read. They may be secrets.
    SELECT o.relation, jsonb_object_agg(a.attname, '["excluded"]'::jsonb) AS columns
    FROM own o JOIN pg_attribute a ON a.attrelid = o.relation AND a.attnum > 0 AND NOT a.attisdropped
    WHERE a.attname::text <> ALL (o.columns) AND NOT has_column_privilege('authenticated', o.relation, a.attnum, 'SELECT')
    GROUP BY o.relation
)
SELECT e.relation, (e.spec || jsonb_build_object('columns', coalesce(h.columns, '{}') || (e.spec -> 'columns')))::text, r.action
FROM (TABLE declared UNION ALL TABLE implied) e LEFT JOIN reference r ON r.relation = e.relation AND r.name = e.name COLLATE "C"
LEFT JOIN hidden h ON h.relation = e.relation
JOIN pg_class c ON c.oid = e.relation AND c.relpersistence <> 't'
