-- modules: all
-- slow
-- With all modules installed, the catalog is searched for columns whose type or name suggests
-- personal data, and the result is compared with personal_data().
CREATE VIEW unmapped AS
WITH map AS MATERIALIZED (SELECT table_name::regclass AS relation, * FROM community_core.personal_data())
SELECT string_agg(c.oid::regclass || '.' || a.attname, ', ' ORDER BY c.oid, a.attnum) AS columns
FROM community_core.modules() m
JOIN pg_namespace n ON n.nspname IN (m.schema, m.schema || '_private') AND m.module <> 'identity'
JOIN pg_class c ON c.relnamespace = n.oid AND c.relkind IN ('r', 'p')
JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped,
LATERAL (SELECT a.atttypid IN ('uuid'::regtype, 'uuid[]'::regtype)) AS k (is_id)
WHERE (k.is_id OR a.atttypid = ANY ('{inet,json,jsonb,tsvector}'::regtype[]) OR a.attname ~ 'email|phone|e164|ip_address|(first|last|full)_name'
       -- Members can write their names into these texts.
       OR (a.atttypid = 'text'::regtype AND has_any_column_privilege('authenticated', c.oid, 'INSERT, UPDATE')
           AND a.attname ~ '(^|_)(name|slug|title|description|body|content|notes|reason|feedback|location|url)$'))
  AND NOT EXISTS (SELECT FROM map WHERE relation = c.oid AND a.attname = ANY (column_name || covers || exclude))
  -- The value leaves with its person's row.
  AND (k.is_id OR NOT EXISTS (SELECT FROM map WHERE relation = c.oid AND erasure ~ '^The \w+ is deleted'))
  -- A foreign key to a person is on the map by itself, so these refer to things.
  AND NOT EXISTS (SELECT FROM pg_constraint f WHERE f.conrelid = c.oid AND f.contype = 'f' AND a.attnum = ANY (f.conkey)
                    AND f.confrelid::regclass::text !~ '\.(users|profiles)$')
  AND a.attname !~ '^((space|organization|workshop|thread_root|run|query|record|correlation|action_type|track|current_track)_)?id$'
  AND c.relname || '.' || a.attname <> ALL ('{
      removed_content.target_id, reports.target_id, bounties.target_id, materials.owner_id, key_rotations.resume_token,
      cohorts.match_criteria, regions.geometry, regions.rules, post_templates.config, topic_pages.layout,
      events.recording_url}')
  -- The page of the map lists the engines' side tables apart.
  AND c.oid NOT IN (SELECT side_table::regclass FROM community_core.side_tables());

SELECT test.equal(columns, NULL, 'columns that are not on the map') FROM unmapped;
SELECT test.equal(string_agg(table_name || '.' || column_name, ', '), NULL, 'entries without an erasure')
FROM community_core.personal_data() WHERE erasure IS NULL OR erasure ~ 'refuses';

-- The cost of an export follows the person's rows.
SELECT test.equal(string_agg(table_name || '.' || column_name, ', '), NULL, 'exported entries without an index')
FROM community_core.personal_data()
WHERE exported AND NOT EXISTS (
    SELECT FROM pg_index i WHERE i.indrelid = table_name::regclass
      AND pg_get_indexdef(i.indexrelid, 1, true) = format(CASE holds WHEN 'address' THEN 'lower(%s)' ELSE '%s' END, column_name)
      AND coalesce(pg_get_expr(i.indpred, i.indrelid) = format('(%s IS NOT NULL)', column_name), true));

ALTER TABLE spaces.tags ADD curator uuid, ADD contact_email text;
SELECT test.equal(columns, 'spaces.tags.curator, spaces.tags.contact_email') FROM unmapped;
