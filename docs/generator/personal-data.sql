-- Prints docs/reference/personal-data.md. Run it with psql -qXAt in a new database with all modules.
SELECT $$# Personal data map

`make docs` writes this page from the database. [The guide to accounts](../modules/accounts.md) explains the export and the erasure.

Each row describes a column in the modules that references a person. Columns in parentheses are covered by the same row.
*Redacted* means that the person's names, addresses, numbers and id are replaced wherever they appear in the text.
**Retained** marks values that can still identify the person after erasure. What other people wrote about the person is also retained.
The retention periods are those of a new installation. In their conditions, `t` is the row that expires.

The account in `auth.users` is deleted. Its export contains the email address, phone number, sign-up metadata and timestamps, but no password or token.$$;

WITH entry AS (
    SELECT substring(table_name FROM '^[a-z]+') AS module, format('| `%s` | `%s`%s | %s | %s%s |', table_name, column_name,
               ' (`' || nullif(array_to_string(covers, '`, `'), '') || '`)',
               CASE WHEN exported THEN concat_ws(', ', 'yes', CASE holds WHEN 'address' THEN 'by confirmed address' END,
                                                 'if `' || regexp_replace(condition, '\mt\.|::text|^\(|\)$', '', 'g') || '`',
                                                 'without `' || nullif(array_to_string(exclude, '`, `'), '') || '`')
                    ELSE 'no' END,
               CASE WHEN stays THEN '**Retained.** ' END, erasure) AS line
    FROM community_core.personal_data()
), period AS (
    SELECT substring(table_name FROM '^[a-z]+') AS module, format('| `%s` | %s after `%s` | %s | %s |', table_name, keep, age_column,
               CASE action WHEN 'delete' THEN 'the row is deleted' WHEN 'summarize' THEN 'the row is added to a summary and deleted'
                    ELSE 'overwrites ' || (SELECT string_agg('`' || c || '`', ', ' ORDER BY c COLLATE "C") FROM jsonb_object_keys(columns) c) END,
               coalesce('`' || replace(regexp_replace(regexp_replace(condition, '::text|^\(|\)$', '', 'g'), '\s+', ' ', 'g'), '|', '\|') || '`',
                        'all')) AS line
    FROM community_core.retention_policies()
)
SELECT format(E'\n## %s\n\n| table | column | exported | on erasure |\n|---|---|---|---|\n%s\n\n%s', e.module,
              string_agg(e.line, E'\n' ORDER BY e.line COLLATE "C"),
              coalesce(E'| table | kept for | then | rows |\n|---|---|---|---|\n'
                       || (SELECT string_agg(p.line, E'\n' ORDER BY p.line COLLATE "C") FROM period p WHERE p.module = e.module),
                       'No rows expire automatically.'))
FROM entry e GROUP BY e.module ORDER BY e.module COLLATE "C";

SELECT $$
## Side tables

These internal tables are derived from the tables above. They are not exported.

| table | on erasure |
|---|---|$$;
SELECT format('| `%s` | %s |', side_table, CASE
           WHEN side_table ~ '_seal$' THEN 'The person''s id and salts are deleted. The hashes are retained.'
           WHEN side_table ~ '_mutual$' THEN 'The row is deleted with the pair''s choices.'
           ELSE 'The person is removed from the published statistics immediately. [The guide](../benchmarks.md) explains what a benchmark retains.' END)
FROM community_core.side_tables()
WHERE side_table !~ 'retention_log'
  AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = side_table::regclass AND atttypid = ANY ('{uuid,uuid[]}'::regtype[]))
GROUP BY side_table ORDER BY side_table COLLATE "C";
