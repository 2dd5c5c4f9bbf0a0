SELECT m.rolname::text, 'warn', 1::numeric, 'row security keeps rows from this role, so its pg_dump fails',
       ARRAY['only if it should read every row', format('ALTER ROLE %I BYPASSRLS', m.rolname),
             'if it makes no backups, grant it the tables that it needs, and then', format('REVOKE pg_read_all_data FROM %I', m.rolname)] AS choices,
       format('Row-level security hides rows from the role %I.', m.rolname) AS explanation
FROM pg_roles m
WHERE NOT m.rolbypassrls AND NOT m.rolsuper AND m.rolname NOT LIKE 'pg\_%' AND pg_has_role(m.oid, 'pg_read_all_data', 'MEMBER')
  AND m.rolname NOT IN ('anon', 'authenticated') -- grant.sql reports these two roles
  AND EXISTS (SELECT FROM pg_class WHERE relrowsecurity)
