-- Prints the reference page of one topic: psql -qXAt -v schema=NAME -v title=TITLE -v names='{TABLE,FUNCTION,…}'.
\ir catalog.sql
SELECT format(E'# %s: %s\n\n<!-- Written by `make docs` from the catalogue. Change the comments in the source instead. -->\n', :'schema', :'title');

-- One row per table: heading, columns, then what holds for it.
SELECT format(E'## %s\n\n%s\n\n| column | type | | default | |\n|---|---|---|---|---|\n%s\n%s', s.name,
              coalesce(CASE s.relkind WHEN 'v' THEN 'View. ' WHEN 'm' THEN 'Materialized view. ' ELSE '' END || s.about, ''),
    (SELECT string_agg(format('| `%s` | %s | %s | %s | %s |', c.name, pg_temp.cell(c.type),
                CASE WHEN c.attnotnull THEN 'not null' ELSE '' END,
                CASE WHEN c.attgenerated <> '' THEN 'always ' || pg_temp.cell(pg_temp.code(c.value))
                     WHEN c.attidentity <> '' THEN 'identity'
                     WHEN c.value IS NOT NULL THEN pg_temp.cell(pg_temp.code(c.value)) ELSE '' END,
                coalesce(pg_temp.cell(c.about), '')), E'\n' ORDER BY c.attnum)
     FROM shown_column c WHERE c.oid = s.oid),
    concat_ws('',
        (SELECT E'\nConstraints:\n\n' || string_agg(format('- `%s`: %s', k.conname, pg_temp.code(pg_get_constraintdef(k.oid))), E'\n'
                    ORDER BY k.contype = 'p' DESC, k.contype::text, k.conname::text COLLATE "C") || E'\n'
         FROM pg_constraint k WHERE k.conrelid = s.oid AND k.contype IN ('p', 'u', 'f', 'c', 'x') AND k.conparentid = 0),
        (SELECT E'\nPrivileges: ' || string_agg(format('`%s` %s', role, granted), '; ' ORDER BY role COLLATE "C") || E'.\n'
         FROM unnest('{anon,authenticated,service_role}'::text[]) AS role,
              LATERAL (SELECT string_agg(p, ', ') FROM unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) AS p
                       WHERE has_table_privilege(role, s.oid, p)) AS g (granted) WHERE granted IS NOT NULL),
        (SELECT E'\nPolicies:\n\n' || string_agg(format('- `%s`: %s to %s%s%s', p.policyname, p.cmd, array_to_string(p.roles, ', '),
                    ', using ' || pg_temp.code(p.qual), ', with check ' || pg_temp.code(p.with_check)), E'\n'
                    ORDER BY p.policyname::text COLLATE "C") || E'\n'
         FROM pg_policies p WHERE p.schemaname = :'schema' AND p.tablename = s.name AND p.policyname <> s.name || '_all_service_role')))
FROM shown s WHERE s.readable AND s.name = ANY (:'names'::text[]) ORDER BY s.name;
