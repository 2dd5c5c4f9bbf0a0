-- Prints the page of all limits and quotas, from a database that holds every module. Run it with psql -qXAt.

-- The settings exist once the library is loaded.
SELECT community_core.is_service() \g /dev/null

CREATE TEMP VIEW module_table AS
SELECT m.schema COLLATE "C", c.oid, c.relname
FROM community_state.module m JOIN pg_namespace n ON n.nspname IN (m.schema, m.schema || '_private')
JOIN pg_class c ON c.relnamespace = n.oid AND c.relkind IN ('r', 'p');

SELECT $page$# Limits and quotas

This page lists the modules' rate limits and size limits. [Validation and protected columns](../input.md) explains the kinds of values and how to change a quota.
`make docs` generates this page from the database.

## Daily quotas

Usage is counted separately in each module. The service role and the owner are exempt.

| setting | rows per member and day | tables |
|---|---|---|$page$;
SELECT format('| `%s` | %s | %s |', s.name, s.boot_val,
              string_agg(format('`%s.%s`', t.schema, t.relname), ', ' ORDER BY t.schema, t.relname))
FROM module_table t JOIN pg_trigger g ON g.tgrelid = t.oid AND g.tgfoid = 'community_core.count_quota'::regproc
JOIN pg_settings s ON s.name = 'community_core.quota_' || substring(encode(g.tgargs, 'escape'), '"quota":"(\w+)"')
GROUP BY s.name, s.boot_val ORDER BY s.name COLLATE "C";

SELECT $page$
## Other limits

| subject | limit | meaning |
|---|---|---|
| a search query | 500 | Characters that are read. |
| a searched text | 400000 | Characters that are indexed, as long as their distinct words fit into 700 kB. |
| an excerpt | 20000 | Characters at the start of the text from which it is taken. |
| a name from the sign-up | 100 | Characters that are kept. |
| a picture from the sign-up | 2000 | Characters in its URL; a longer one is ignored. |
| `spaces.log_staff_action` | 100000 | Bytes of `details`, in at most 32 levels. `entity_type` has at most 200 bytes. |$page$;
SELECT format('| `%s` | %s | %s |', name, boot_val, short_desc) FROM pg_settings
WHERE name ~ '^community_core\.(downloads_per_|spaces_comment_depth|linkup_otp_attempts)' ORDER BY name COLLATE "C";

WITH rule AS (
    SELECT t.schema, t.relname, r.* FROM module_table t, community_core.value_rules(t.oid) WITH ORDINALITY AS r
), line AS (
    SELECT r.schema, format('| `%s.%s` | %s | %s |', r.relname, r.column_name, max(r.kind),
               -- A constraint may repeat the declared limit.
               string_agg(r.requirement, '; ' ORDER BY r.ordinality) FILTER (WHERE NOT EXISTS (
                   SELECT FROM rule o WHERE (o.schema, o.relname, o.column_name) = (r.schema, r.relname, r.column_name)
                     AND o.ordinality > r.ordinality AND strpos(o.requirement, substr(r.requirement, length('must '))) > 0))) AS text
    FROM rule r GROUP BY r.schema, r.relname, r.column_name
)
SELECT format(E'\n## Columns of %s\n\n| column | kind | a new value |\n|---|---|---|\n%s', schema, string_agg(text, E'\n' ORDER BY text COLLATE "C"))
FROM line GROUP BY schema ORDER BY schema;
