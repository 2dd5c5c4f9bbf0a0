-- modules: none
-- A log has one entry. audit_feed is called with an empty string for each of four filters, and then
-- with NULL.
CREATE TABLE plants (name text PRIMARY KEY);
SELECT community_core.audit_tables();
INSERT INTO plants VALUES ('fern');
SELECT string_agg(format($$SELECT count(*) FROM community_core.audit_feed('plants', %s => '')$$, name), ' UNION ') AS blank
FROM unnest('{key, actor, context, transaction_id}'::text[]) name \gset
\set said `psql -XAtqc :'blank' 2>&1`
SELECT test.equal(regexp_count(:'said', 'WARNING: +argument "\w+" is an empty text'), 4, 'warnings, one per filter'),
       test.equal((:blank), 0, 'entries for an empty filter');
SELECT replace(:'blank', $$''$$, 'NULL') AS unset \gset
\set said `psql -XAtqc :'unset' 2>&1`
SELECT test.equal(:'said', '1', 'entries for a NULL filter, without a warning');
