-- The tables, views, functions and private schemas of all modules, and the registry's schema.
-- Columns: the kind as in defaclobjtype, the oid, and the recorded grants if the dump's GRANTs have already run.
-- It also reads the registry of release 0.2.0, which does not say in which of the two schemas an object lies.
WITH recorded AS MATERIALIZED (
    SELECT schema, kind IN ('function', 'function grant') AS is_function, CASE kind WHEN 'function' THEN name ELSE relation END AS name,
           coalesce(array_agg(replace(name, ' with grant option', '')) FILTER (WHERE kind LIKE '%grant'), '{}') AS grants
    FROM community_state.module_object
    WHERE origin IN ('module', 'before') AND kind IN ('table', 'view', 'function', 'grant', 'function grant')
    GROUP BY 1, 2, 3
), place AS MATERIALIZED (
    SELECT m.schema, n.oid, n.nspname
    FROM (SELECT DISTINCT schema FROM recorded) m JOIN pg_namespace n ON n.nspname IN (m.schema, m.schema || '_private')
), present (schema, kind, oid, name) AS MATERIALIZED (
    SELECT p.schema, 'r', c.oid, c.relname::text FROM place p JOIN pg_class c ON c.relnamespace = p.oid
    UNION ALL
    SELECT p.schema, 'f', f.oid, format('%s(%s)', f.proname, replace(replace(pg_get_function_identity_arguments(f.oid),
                                        quote_ident(p.schema || '_private') || '.', ''), quote_ident(p.schema) || '.', ''))
    FROM place p JOIN pg_proc f ON f.pronamespace = p.oid
), object AS MATERIALIZED (
    SELECT p.kind, p.oid, r.grants FROM present p JOIN recorded r ON (r.schema, r.name, r.is_function) = (p.schema, p.name, p.kind = 'f')
), progress AS MATERIALIZED (
    -- A dump revokes the modules' functions from PUBLIC together with its GRANTs.
    SELECT bool_or(NOT has_function_privilege('public', oid, 'EXECUTE')) AS has_granted FROM object WHERE kind = 'f'
)
SELECT kind, oid, CASE WHEN has_granted THEN grants ELSE '{}' END FROM object, progress
UNION ALL
SELECT 'n', oid, '{}' FROM pg_namespace WHERE nspname = 'community_state' OR oid IN (SELECT oid FROM place WHERE nspname <> schema)
