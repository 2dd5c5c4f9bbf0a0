-- Lists the SQL surface that programs can rely on, one fact per line.
WITH app_role AS (
    SELECT oid, rolname FROM pg_roles WHERE rolname IN ('anon', 'authenticated', 'service_role')
), schema AS (
    SELECT oid, nspname FROM pg_namespace
    WHERE nspname IN ('community_core', 'auth', 'founders', 'forum', 'spaces', 'linkup', 'tenancy')
), routine AS (
    SELECT p.*, nspname || '.' || proname AS name,
           nspname = 'community_core' OR EXISTS (SELECT FROM app_role r WHERE has_function_privilege(r.oid, p.oid, 'EXECUTE')) AS is_offered
    FROM pg_proc p JOIN schema s ON s.oid = p.pronamespace
), argument AS (
    SELECT r.oid, concat_ws(' ', nullif(a.name, ''), a.type::regtype) AS text, o.is_output,
           row_number() OVER (PARTITION BY r.oid, o.is_output ORDER BY a.place) AS place
    FROM routine r, unnest(coalesce(r.proallargtypes, r.proargtypes::oid[]), r.proargnames, r.proargmodes) WITH ORDINALITY AS a (type, name, mode, place),
         coalesce(a.mode IN ('o', 't'), false) AS o (is_output)
), call AS (
    -- A further function of the same name that takes as many arguments can make a call ambiguous.
    SELECT r.*, count(*) OVER (PARTITION BY r.name, given) AS candidates,
           (SELECT string_agg(a.text, ', ' ORDER BY a.place) FROM argument a WHERE a.oid = r.oid AND NOT a.is_output AND a.place <= given) AS arguments
    FROM routine r, generate_series(r.pronargs - r.pronargdefaults, r.pronargs::int) AS given
), relation AS (
    SELECT c.oid, nspname || '.' || relname AS name FROM pg_class c JOIN schema s ON s.oid = c.relnamespace WHERE relkind IN ('r', 'p', 'v', 'm')
)
SELECT format('call %s(%s) returns %s%s, one of %s', name, arguments, CASE WHEN proretset THEN 'setof ' END, prorettype::regtype, candidates)
FROM call WHERE is_offered
UNION SELECT format('result %s %s: %s', r.name, a.place, a.text) FROM routine r JOIN argument a USING (oid) WHERE r.is_offered AND a.is_output
UNION SELECT format('grant EXECUTE on %s to %s', p.name, r.rolname) FROM routine p, app_role r WHERE has_function_privilege(r.oid, p.oid, 'EXECUTE')
UNION SELECT format('column %s.%s %s', name, attname, format_type(atttypid, atttypmod))
      FROM relation JOIN pg_attribute ON attrelid = oid AND attnum > 0 AND NOT attisdropped
UNION SELECT format('grant %s on %s to %s', privilege, t.name, r.rolname)
      FROM relation t, app_role r, unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) AS privilege WHERE has_table_privilege(r.oid, t.oid, privilege)
UNION SELECT format('grant %s on %s.%s to %s', g.privilege_type, t.name, a.attname, r.rolname)
      FROM relation t JOIN pg_attribute a ON a.attrelid = t.oid, aclexplode(a.attacl) g JOIN app_role r ON r.oid = g.grantee
UNION SELECT format('label %s %s', t.oid::regtype, e.enumlabel) FROM pg_enum e JOIN pg_type t ON t.oid = e.enumtypid JOIN schema s ON s.oid = t.typnamespace
UNION SELECT format('setting %s %s', name, vartype) FROM pg_settings WHERE name LIKE 'community\_core.%'
