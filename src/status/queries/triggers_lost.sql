-- Application tables whose triggers DROP EXTENSION … CASCADE has removed. They are recognized by a
-- remaining side table, or by the comment that the extension puts on a counter column.
WITH counter AS (
    SELECT a.attrelid AS table_id, a.attname AS name,
           EXISTS (SELECT FROM @triggers@ t WHERE t.table_id = a.attrelid AND t.own_function IS NOT NULL) AS has_triggers
    FROM pg_description d JOIN pg_attribute a ON (a.attrelid, a.attnum) = (d.objoid, d.objsubid)
    WHERE d.classoid = 'pg_class'::regclass AND d.description = 'Maintained by community_core.'
), stopped AS (
    -- CREATE TABLE … LIKE can copy the comment of a working counter. So ignore a column that has
    -- the name of a working counter, if its table is newer than the extension.
    SELECT * FROM counter WHERE table_id < (SELECT oid FROM pg_extension WHERE extname = 'community_core')
                             OR name NOT IN (SELECT name FROM counter WHERE has_triggers)
)
SELECT c.oid::regclass::text, 'error', 1::numeric, 'nothing is counted, logged or matched here since the extension was dropped',
       'Repeat the call that set the feature up, such as create_rollup.' AS advice,
       (SELECT ARRAY['if nothing is to be counted here', string_agg(format('COMMENT ON COLUMN %s.%I IS NULL', c.oid::regclass, name), '; ')]
        FROM stopped WHERE table_id = c.oid HAVING count(*) > 0) AS choices
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 'p')
  AND (c.oid IN (SELECT table_id FROM stopped)
       OR EXISTS (SELECT FROM pg_depend d JOIN pg_class side ON side.oid = d.objid AND side.relkind IN ('r', 'p') AND side.oid <> c.oid
                  WHERE d.refclassid = 'pg_class'::regclass AND d.refobjid = c.oid AND d.refobjsubid = 0
                    AND d.classid = 'pg_class'::regclass AND d.deptype = 'i'))
  AND NOT EXISTS (SELECT FROM @triggers@ t WHERE t.table_id = c.oid AND t.own_function IS NOT NULL)
  AND NOT EXISTS (SELECT FROM community_state.module m WHERE n.nspname IN (m.schema, m.schema || '_private'))
