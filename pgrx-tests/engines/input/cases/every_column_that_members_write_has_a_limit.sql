-- modules: all
-- slow
CREATE TEMP VIEW writable AS
SELECT c.oid::regclass AS relation, a.attname::text, a.attnum, t.typlen = -1 OR t.typname ~ '^(float|date|timestamp)' AS is_free
FROM community_state.module m JOIN pg_class c ON c.relnamespace = m.schema::regnamespace AND c.relkind = 'r'
JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND a.attgenerated = '' JOIN pg_type t ON t.oid = a.atttypid
WHERE has_column_privilege('authenticated', c.oid, a.attnum, 'INSERT, UPDATE') AND NOT EXISTS (
    SELECT FROM pg_trigger g, LATERAL (SELECT convert_from(rtrim(g.tgargs, '\x00'), 'UTF8')::jsonb) AS p (lists)
    WHERE g.tgrelid = c.oid AND g.tgname = '_protect_columns'
      AND (lists -> 'maintained' ? a.attname OR lists -> 'server' ? a.attname OR lists -> 'functions' ? a.attname
           OR lists -> 'immutable' ? a.attname AND NOT has_table_privilege('authenticated', c.oid, 'INSERT')));
CREATE TEMP VIEW unlimited AS
SELECT string_agg(relation || '.' || attname, ' ') AS names FROM writable
WHERE is_free AND NOT EXISTS (SELECT FROM community_core.value_rules(relation) r
                              WHERE r.column_name = attname AND (r.kind IS NOT NULL OR r.requirement ~ '^must be one of'));
SELECT test.equal(names, NULL, 'columns without a limit') FROM unlimited;

SELECT test.equal(string_agg(k.conname, ' '), NULL, 'constraints without a sentence')
FROM writable w JOIN pg_constraint k ON k.conrelid = w.relation AND k.contype = 'c' AND k.conkey = ARRAY[w.attnum]
WHERE NOT EXISTS (SELECT FROM community_core.value_rules(w.relation) r WHERE r.constraint_name = k.conname);

SELECT test.equal(string_agg(relation || '.' || attname, ' '), NULL, 'links without their rule') FROM writable
WHERE attname ~ '_(url|link)$'
  AND NOT EXISTS (SELECT FROM community_core.value_rules(relation) r WHERE r.column_name = attname AND r.kind = 'link');

SELECT test.equal(string_agg(k.conname, ' '), NULL, 'constraints with another length than the rule')
FROM pg_constraint k, community_core.value_rules(nullif(k.conrelid, 0)) r,
     substring(pg_get_constraintdef(k.oid), '(?:char_length|is_visible_text)\(' || r.column_name || '(?:\) <=|,) (\d+)') AS most
WHERE k.contype = 'c' AND r.kind IS NOT NULL AND r.requirement <> 'must have at most ' || most || ' characters';

ALTER TABLE forum.community_posts ADD subtitle text;
SELECT test.equal(names, 'forum.community_posts.subtitle') FROM unlimited;
