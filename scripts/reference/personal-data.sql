-- Prints docs/reference/personal-data.md. Run it with psql -qXAt in a new database with all modules.
SELECT $$# Map of personal data

`make docs` writes this page from the database. [The guide to accounts](../accounts.md) explains the export and the erasure.

Each line is a column that refers to a person, with the further columns that the line describes in brackets.
*Redacted* means that the person's names, addresses, numbers and id are replaced in a text.
**Stays** marks values that can still name the person after the erasure. Words that other people wrote about the person stay too.
The retention periods are those of a new installation. In their conditions, `t` is the row that expires.

The account in `auth.users` is deleted. Its export has the address, number, sign-up metadata and times, and no password or token.$$;

WITH entry AS (
    SELECT substring(table_name FROM '^[a-z]+') AS module, format('| `%s` | `%s`%s | %s | %s%s |', table_name, column_name,
               ' (`' || nullif(array_to_string(covers, '`, `'), '') || '`)',
               CASE WHEN exported THEN concat_ws(', ', 'yes', CASE holds WHEN 'address' THEN 'by confirmed address' END,
                                                 'if `' || regexp_replace(condition, '\mt\.|::text|^\(|\)$', '', 'g') || '`',
                                                 'without `' || nullif(array_to_string(exclude, '`, `'), '') || '`')
                    ELSE 'no' END,
               CASE WHEN stays THEN '**Stays.** ' END, erasure) AS line
    FROM community_core.personal_data()
), period AS (
    SELECT substring(table_name FROM '^[a-z]+') AS module, format('| `%s` | %s after `%s` | %s | %s |', table_name, keep, age_column,
               CASE action WHEN 'delete' THEN 'the row is deleted' WHEN 'summarize' THEN 'the row is added to a summary and deleted'
                    ELSE 'overwrites ' || (SELECT string_agg('`' || c || '`', ', ' ORDER BY c COLLATE "C") FROM jsonb_object_keys(columns) c) END,
               coalesce('`' || replace(regexp_replace(regexp_replace(condition, '::text|^\(|\)$', '', 'g'), '\s+', ' ', 'g'), '|', '\|') || '`',
                        'all')) AS line
    FROM community_core.retention_policies()
)
SELECT format(E'\n## %s\n\n| table | column | exported | at the erasure |\n|---|---|---|---|\n%s\n\n%s', e.module,
              string_agg(e.line, E'\n' ORDER BY e.line COLLATE "C"),
              coalesce(E'| table | kept for | then | rows |\n|---|---|---|---|\n'
                       || (SELECT string_agg(p.line, E'\n' ORDER BY p.line COLLATE "C") FROM period p WHERE p.module = e.module),
                       'No row expires by itself.'))
FROM entry e GROUP BY e.module ORDER BY e.module COLLATE "C";

SELECT $$
## Side tables

Engines derive these tables from those above. None is exported.

| table | at the erasure |
|---|---|$$;
SELECT format('| `%s` | %s |', side_table, CASE
           WHEN side_table ~ '_seal$' THEN 'The person''s id and salts are deleted. The hashes stay.'
           WHEN side_table ~ '_mutual$' THEN 'The row is deleted with the pair''s choices.'
           ELSE 'The person leaves the published figures at once. [Benchmarks](../benchmarks.md) says what a benchmark remembers.' END)
FROM community_core.side_tables()
WHERE side_table !~ 'retention_log'
  AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = side_table::regclass AND atttypid = ANY ('{uuid,uuid[]}'::regtype[]))
GROUP BY side_table ORDER BY side_table COLLATE "C";
