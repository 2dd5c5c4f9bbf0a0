-- Permissive policies that a table had before a module adopted it. They are combined with the
-- module's policies by OR, so they can expose rows that those hide.
SELECT format('%I ON %s', p.polname, c.oid::regclass), 'warn', 1::numeric,
       'this policy from before the module opens rows that the module''s policies would hide or protect',
       ARRAY['if only the module''s policies should apply', format('DROP POLICY %I ON %s', p.polname, c.oid::regclass),
             'if the policy is intended, rename it',
             format('ALTER POLICY %I ON %s RENAME TO %I', p.polname, c.oid::regclass, left(p.polname, 50) || '_intended')] AS choices
FROM community_state.module m JOIN pg_namespace n ON n.nspname = m.schema
JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = ANY (m.adopted) JOIN pg_policy p ON p.polrelid = c.oid AND p.polpermissive
CROSS JOIN LATERAL (SELECT bool_or(o.origin = 'before' AND o.name = p.polname), bool_or(o.origin = 'module' AND o.name !~ '_all_service_role$')
                    FROM community_state.module_object o WHERE (o.schema, o.kind, o.relation) = (m.schema, 'policy', c.relname::text)
) AS known (is_former, has_rules)
WHERE m.removed_at IS NULL AND known.has_rules AND (known.is_former OR p.polname ~ '_as_before$')
  AND p.polroles && ARRAY[0, 'anon'::regrole, 'authenticated'::regrole]::oid[]
ORDER BY 1
