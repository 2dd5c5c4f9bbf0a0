-- Statements that copy a function's grants to its successor in schema $1, whose arguments begin
-- with the same types. $2: the name of both; NULL for all functions that are called "<name>
-- replaced".
SELECT format('GRANT EXECUTE ON ROUTINE %s TO %s%s', new.oid::regprocedure,
              coalesce(nullif(g.grantee, 0)::regrole::text, 'PUBLIC'), CASE WHEN g.is_grantable THEN ' WITH GRANT OPTION' END)
FROM pg_namespace n
JOIN pg_proc new ON new.pronamespace = n.oid AND new.proname::text = coalesce($2, new.proname::text)
JOIN pg_proc old ON old.pronamespace = n.oid AND old.proname = coalesce($2, new.proname || ' replaced')::name AND old.oid <> new.oid
CROSS JOIN LATERAL aclexplode(old.proacl) AS g
WHERE n.nspname = $1 AND starts_with(new.proargtypes::text, old.proargtypes::text) AND g.grantee <> old.proowner
