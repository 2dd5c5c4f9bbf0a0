-- Views of the tables and columns of :schema, and Markdown helpers, for the pages of the reference.

-- One line, as a cell of a Markdown table wants it.
CREATE FUNCTION pg_temp.cell(words text) RETURNS text LANGUAGE sql IMMUTABLE AS
$$ SELECT replace(regexp_replace(trim(words), '\s+', ' ', 'g'), '|', '\|') $$;
CREATE FUNCTION pg_temp.code(words text) RETURNS text LANGUAGE sql IMMUTABLE AS
$$ SELECT '`' || regexp_replace(trim(words), '\s+', ' ', 'g') || '`' $$;
-- A type as Mermaid can read it: one word.
CREATE FUNCTION pg_temp.word(kind oid) RETURNS text LANGUAGE sql STABLE AS
$$ SELECT regexp_replace(typname, '^_(.*)$', '\1[]') FROM pg_type WHERE oid = kind $$;

CREATE TEMP VIEW shown AS
SELECT c.oid, c.relname::text COLLATE "C" AS name, c.relkind, obj_description(c.oid, 'pg_class') AS about,
       -- False for the engines' side tables, which only their owner reads.
       has_any_column_privilege('service_role', c.oid, 'SELECT')
       OR has_any_column_privilege('authenticated', c.oid, 'SELECT') AS readable
FROM pg_class c
WHERE c.relnamespace = :'schema'::regnamespace AND c.relkind IN ('r', 'p', 'v', 'm') AND NOT c.relispartition;

CREATE TEMP VIEW shown_column AS
SELECT s.oid, s.name AS relation, a.attnum, a.attname::text AS name, a.atttypid,
       format_type(a.atttypid, a.atttypmod) AS type, a.attnotnull,
       pg_get_expr(d.adbin, d.adrelid) AS value, a.attgenerated, a.attidentity,
       col_description(s.oid, a.attnum) AS about,
       EXISTS (SELECT FROM pg_constraint k WHERE k.conrelid = s.oid AND k.contype = 'p' AND a.attnum = ANY (k.conkey)) AS is_key,
       EXISTS (SELECT FROM pg_constraint k WHERE k.conrelid = s.oid AND k.contype = 'f' AND a.attnum = ANY (k.conkey)) AS refers
FROM shown s JOIN pg_attribute a ON a.attrelid = s.oid AND a.attnum > 0 AND NOT a.attisdropped
LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum;
