-- Published tables on which UPDATE and DELETE fail. Such a table needs a replica identity. The
-- column list must cover that identity, and the row filter may use only its columns.
SELECT p.pubname::text, 'error', count(*)::numeric,
       'UPDATE and DELETE fail on ' || string_agg(c.oid::regclass::text, ', ' ORDER BY c.oid::regclass::text),
       string_agg(fault.repair, '; ' ORDER BY fault.repair) AS repair,
       'to identify their rows by all columns' AS purpose, min(fault.advice) AS advice
FROM pg_publication p CROSS JOIN LATERAL (SELECT DISTINCT relid FROM pg_get_publication_tables(p.pubname)) AS t JOIN pg_class c ON c.oid = t.relid
LEFT JOIN pg_publication_rel r ON (r.prpubid, r.prrelid) = (p.oid, c.oid)
LEFT JOIN pg_index i ON i.indrelid = c.oid AND CASE c.relreplident WHEN 'd' THEN i.indisprimary WHEN 'i' THEN i.indisreplident ELSE false END
CROSS JOIN LATERAL (SELECT (i.indkey::int2[])[0:i.indnkeyatts - 1]) AS identity (columns)
CROSS JOIN LATERAL (SELECT CASE
    WHEN c.relreplident <> 'f' AND i.indrelid IS NULL THEN format('ALTER TABLE %s REPLICA IDENTITY FULL', c.oid::regclass)
    END, CASE
    WHEN r.prattrs IS NOT NULL AND (c.relreplident = 'f' OR NOT identity.columns <@ r.prattrs::int2[])
        THEN format('Publish all columns of %s, or give it a replica identity that the column list covers.', c.oid::regclass)
    WHEN NOT ARRAY(SELECT m[1]::int2 FROM regexp_matches(r.prqual::text, ':varattno (\d+)', 'g') AS m) <@ identity.columns AND c.relreplident <> 'f'
        THEN format('Filter the rows of %s by columns of its replica identity only.', c.oid::regclass)
    END) AS fault (repair, advice)
WHERE (p.pubupdate OR p.pubdelete) AND c.relkind = 'r' AND coalesce(fault.repair, fault.advice) IS NOT NULL
GROUP BY p.pubname
