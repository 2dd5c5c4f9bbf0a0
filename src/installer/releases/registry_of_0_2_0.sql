-- Upgrades the tables of release 0.2.0, which did not record whether an object is in a module's
-- main or private schema.
ALTER TABLE community_state.module_object ADD COLUMN is_private boolean NOT NULL DEFAULT false;
ALTER TABLE community_state.module ADD COLUMN fingerprint text;

UPDATE community_state.module_object SET kind = 'comment', relation = kind || ' ' || relation WHERE origin = 'comment';

WITH object (namespace, name, is_function) AS (
    SELECT relnamespace, relname, false FROM pg_class UNION ALL SELECT pronamespace, proname, true FROM pg_proc
), private AS MATERIALIZED (
    SELECT m.schema, o.name::text, o.is_function
    FROM community_state.module m JOIN pg_namespace n ON n.nspname = m.schema || '_private' JOIN object o ON o.namespace = n.oid
)
UPDATE community_state.module_object o SET is_private = true
FROM private p
WHERE (p.schema, p.name, p.is_function)
    = (o.schema, split_part(CASE o.kind WHEN 'function' THEN o.name ELSE o.relation END, '(', 1), o.kind LIKE 'function%');
