-- A statement for each way to call a function of the extension: the example of its comment, and calls by the types of its
-- arguments with the traps' tables.
WITH routine AS (
    SELECT p.oid, p.proname, p.prokind, p.proargtypes::oid[] AS types, obj_description(p.oid, 'pg_proc') AS comment
    FROM pg_proc p JOIN pg_depend d ON d.classid = 'pg_proc'::regclass AND d.objid = p.oid AND d.deptype = 'e'
    WHERE p.pronamespace = 'community_core'::regnamespace AND p.prokind <> 'a' AND p.prorettype NOT IN ('trigger'::regtype, 'internal'::regtype)
      AND NOT 'internal'::regtype = ANY (p.proargtypes)
), value (type, choices) AS (VALUES
    ('regclass', ARRAY['public.parent', 'public.child', 'public.deeds', 'public.pair']),
    ('text', ARRAY['forum', 'children', 'public.deeds', 'delete_created_at']),
    ('text[]', ARRAY['{}', '{parent_id}', '{id}', '{note}']),
    ('integer', ARRAY['1', '10', '2', '100']), ('bigint', ARRAY['1', '10', '2', '100']),
    ('boolean', ARRAY['true', 'false', 'true', 'false']),
    ('jsonb', ARRAY['{}', '[]', '{"note": "null"}', '["note"]']), ('json', ARRAY['{}', '[]', '{}', '[]']),
    ('interval', ARRAY['1 day', '1 hour', '0', '30 days']),
    ('uuid', ARRAY['00000000-0000-4000-8000-000000000001', '00000000-0000-4000-8000-000000000002', '00000000-0000-4000-8000-000000000001', '00000000-0000-4000-8000-000000000003']),
    ('timestamp with time zone', ARRAY['now', 'now', '2020-01-01', 'infinity'])
)
SELECT statement FROM (
    -- Only the call is taken from the example, because the caller looks up the operators around it.
    SELECT r.proname, 0 AS choice, CASE r.prokind WHEN 'p' THEN 'CALL ' ELSE 'SELECT * FROM ' END
           || substring(split_part(r.comment, 'Example:', 2)
                        FROM format($$community_core\.%s\((?:'[^']*'|[^'()]|\(\))*\)$$, r.proname)) AS statement
    FROM routine r
    UNION ALL
    SELECT r.proname, choice, format(CASE r.prokind WHEN 'p' THEN 'CALL community_core.%I(%s)' ELSE 'SELECT * FROM community_core.%I(%s)' END, r.proname,
        (SELECT string_agg(coalesce(quote_literal(v.choices[choice]), 'NULL') || '::' || format_type(t.type, NULL), ', ' ORDER BY t.position)
         FROM unnest(r.types) WITH ORDINALITY AS t (type, position) LEFT JOIN value v ON v.type = format_type(t.type, NULL)))
    FROM routine r, generate_series(1, 4) AS choice
) AS call
WHERE statement IS NOT NULL
-- Functions that drop something come last.
ORDER BY proname ~ '^(drop|remove)', choice, proname
