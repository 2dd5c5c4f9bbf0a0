-- Fills each table that status() reads with :rows old rows: parents and children of counters, tables under retention, and queues.
-- Only their number and their keys matter, so constraints and triggers are set aside.
SET session_replication_role = replica;
CREATE TEMPORARY TABLE filled AS
SELECT unnest(ARRAY[parent, child])::regclass AS name FROM community_core.counters()
UNION SELECT object::regclass FROM community_core.status() WHERE check_name = 'queue'
UNION SELECT table_name::regclass FROM community_core.retention_policies();

SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', name, conname)
FROM filled JOIN pg_constraint ON conrelid = name AND contype IN ('c', 'x') \gexec

\ir drop_indexes.sql
SELECT format('INSERT INTO %s (%s) SELECT %s FROM (SELECT n, lpad(n::text, 32, ''0'')::uuid AS id FROM generate_series(1, %s) n OFFSET 0) numbered',
              name, string_agg(quote_ident(attname), ', '), string_agg(format('(%s)::%s', value, atttypid::regtype), ', '), :rows)
FROM filled JOIN pg_attribute ON attrelid = name AND attnum > 0 AND attgenerated = '' AND attidentity = '' JOIN pg_type t ON t.oid = atttypid,
LATERAL (SELECT CASE
    WHEN attname = 'refund_of' THEN NULL
    WHEN typname = 'uuid' THEN 'id'
    WHEN typcategory = 'D' THEN $$now() - interval '10 years' + n * interval '1 s'$$
    WHEN atthasdef OR NOT attnotnull THEN NULL
    WHEN typcategory = 'A' THEN $$'{}'$$
    WHEN typcategory IN ('B', 'N') THEN '1'
    ELSE 'n::text' END) AS chosen (value)
WHERE value IS NOT NULL GROUP BY name \gexec
\ir create_indexes.sql
VACUUM ANALYZE;
