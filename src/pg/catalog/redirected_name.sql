-- Searches the body of function $1 for an unqualified table or function that the search paths $2
-- and $3 find in different schemas. Returns the first one, as each path resolves it.
-- Every word outside comments counts, because nextval('ids') and EXECUTE resolve names in strings.
WITH words AS MATERIALIZED (
    SELECT DISTINCT coalesce(replace(m[1], '""', '"'), lower(m[2]))::name AS word, m[3] IS NOT NULL AS is_called
    FROM pg_proc f,
         regexp_replace(f.prosrc, $$('[^']*')|--[^\n]*|/\*(?:[^*]|\*+[^*/])*\*+/$$, ' \1', 'g') AS code,
         regexp_matches(code, $$(?<![.\w"])(?:"((?:[^"]|"")+)"|(\w+))(?![.\w"])(\s*\()?$$, 'g') m
    WHERE f.oid = $1
), resolved AS (
    SELECT word, ($2)[min(array_position($2, nspname::text))] AS ours, ($3)[min(array_position($3, nspname::text))] AS callers
    FROM words CROSS JOIN LATERAL (
        SELECT relnamespace, NULL FROM pg_class WHERE relname = word
        UNION ALL
        -- A function hides only those with the same argument types.
        SELECT pronamespace, proargtypes::text FROM pg_proc WHERE proname = word AND is_called) AS candidate (oid, arguments)
    JOIN pg_namespace USING (oid)
    GROUP BY word, arguments
    HAVING bool_and(nspname <> 'pg_catalog')
)
SELECT format('%I.%I', ours, word), format('%I.%I', callers, word) FROM resolved WHERE ours <> callers ORDER BY word LIMIT 1
