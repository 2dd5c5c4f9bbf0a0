-- Optional indexes of a module that an upgrade has left for the owner to build. An interrupted
-- CREATE INDEX CONCURRENTLY leaves an invalid index, which must be dropped first.
SELECT format('%I.%I', n.nspname, o.name), 'warn', 1::numeric,
       format('the upgrade did not build this index, which makes requests on %I faster', o.relation),
       CASE WHEN i.indexrelid IS NOT NULL THEN format('DROP INDEX CONCURRENTLY %I.%I', n.nspname, o.name)
            ELSE format('CREATE INDEX CONCURRENTLY %I ON %I.%s', o.name, n.nspname, substring(o.definition FROM ' ON (?:ONLY )?(.*)$')) END AS repair,
       CASE WHEN i.indexrelid IS NOT NULL THEN 'drop the invalid index first' ELSE 'to create it' END AS purpose
FROM community_state.module_object o
JOIN pg_namespace n ON n.nspname = o.schema || CASE WHEN o.is_private THEN '_private' ELSE '' END
LEFT JOIN (pg_class c JOIN pg_index i ON i.indexrelid = c.oid) ON (c.relnamespace, c.relname) = (n.oid, o.name::name)
WHERE o.origin = 'module' AND o.kind = 'useful index' AND i.indisvalid IS NOT TRUE
ORDER BY 1
