-- Prints the first reference page of a module from the catalogue, as Markdown:
-- psql -qXAt -v schema=NAME -v topics=LIST, the Markdown list of its topics.
-- Everything is ordered by name in collation C, so that the page is the same wherever it is written.

\ir catalog.sql
SELECT format(E'# Reference: %1$s\n\n<!-- Written by `make docs` from the catalogue. Change the comments in sql/%1$s/ instead. -->\n', :'schema');
SELECT format(E'[The guide](../modules/%s.md) explains how to use this module. Every table has row-level security enabled, with a policy that\nlets `service_role` do everything that its grants allow. All other policies are listed with their tables.\n', :'schema');
SELECT :'topics' || E'\n';
SELECT $$## Errors and examples

Each function lists its own errors. In addition, any function that writes can raise these:

| error | cause |
|---|---|
| 22xxx, 23502, 23514 | A value is missing, or violates the [limits of its column](limits.md). |
| 23503 | An id references a row that does not exist. |
| 40001, 40P01 | The transaction conflicts with another one. Retry it. |
| P0001 | A [daily quota](../input.md#rate-limits-and-daily-quotas) is used up. |

Each function lists the roles that can call it. Other roles get 42501. A setting such as `spaces_webhook_lease` has the prefix `community_core.`.

Each example runs on [the rows below](#rows-of-the-examples), whose ids are in psql variables such as `:'ada'`. A line `-- As Ada:` stands for
[the two settings](../modules/connect.md) that make a request act as Ada. The service is the role `service_role`, and a guest is `anon`.
$$;

SELECT E'## Diagram\n\nTables with their keys.\n\n```mermaid\nerDiagram';
SELECT format('    %s {%s}', name, string_agg(line, '' ORDER BY attnum) || E'\n    ')
FROM (SELECT relation AS name, attnum,
             format(E'\n        %s %s %s', pg_temp.word(atttypid), name,
                    concat_ws(', ', CASE WHEN is_key THEN 'PK' END, CASE WHEN refers THEN 'FK' END)) AS line
      FROM shown_column WHERE is_key OR refers) AS keys
WHERE name IN (SELECT name FROM shown WHERE readable)
GROUP BY name ORDER BY name;
SELECT format('    %s %s--%s %s : "%s"', child,
              CASE WHEN alone THEN '|o' ELSE '}o' END, CASE WHEN filled THEN '||' ELSE 'o|' END, parent, columns)
FROM (SELECT s.name AS child, k.conname::text COLLATE "C" AS name,
             CASE WHEN p.relnamespace = :'schema'::regnamespace THEN p.relname::text
                  ELSE format('"%s.%s"', p.relnamespace::regnamespace, p.relname) END AS parent,
             EXISTS (SELECT FROM pg_index i WHERE i.indrelid = k.conrelid AND i.indisunique AND i.indpred IS NULL
                     AND i.indexprs IS NULL AND i.indkey::int2[] <@ k.conkey AND i.indnkeyatts = i.indnatts) AS alone,
             (SELECT bool_and(a.attnotnull) FROM pg_attribute a WHERE a.attrelid = k.conrelid AND a.attnum = ANY (k.conkey)) AS filled,
             (SELECT string_agg(a.attname, ', ' ORDER BY ordinal) FROM unnest(k.conkey) WITH ORDINALITY AS n (attnum, ordinal)
              JOIN pg_attribute a ON a.attrelid = k.conrelid AND a.attnum = n.attnum) AS columns
      FROM pg_constraint k JOIN shown s ON s.oid = k.conrelid AND s.readable JOIN pg_class p ON p.oid = k.confrelid
      WHERE k.contype = 'f' AND k.conparentid = 0) AS edges
ORDER BY child, name;
SELECT E'```\n';
