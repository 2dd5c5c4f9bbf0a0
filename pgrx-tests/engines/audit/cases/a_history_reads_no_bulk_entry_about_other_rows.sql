-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE parcels (id uuid PRIMARY KEY, grams int);
INSERT INTO parcels SELECT md5(n::text)::uuid, n FROM generate_series(1, 50001) n;
SELECT audit_changes('parcels');
INSERT INTO parcels VALUES (test.id(0), 0);
SELECT clock_timestamp() AS moment \gset
UPDATE parcels SET grams = -grams, id = CASE grams WHEN 7 THEN test.id(7) ELSE id END WHERE grams > 0;
ANALYZE audit_log;
SELECT reltoastrelid AS toast FROM pg_class WHERE oid = 'audit_log'::regclass \gset
BEGIN;
SELECT pg_stat_get_xact_blocks_fetched(:toast) AS blocks \gset
SELECT test.equal(count(*), 1) FROM audit_history('parcels', test.id(0)::text);
SELECT test.equal(pg_stat_get_xact_blocks_fetched(:toast), :blocks, 'blocks of images');
COMMIT;
SELECT test.equal(audit_row_at('parcels', test.id(7)::text, now()) ->> 'grams', '-7');
SELECT test.equal(audit_row_at('parcels', md5('7')::uuid::text, :'moment') ->> 'grams', '7');
SELECT test.equal(audit_row_at('parcels', md5('7')::uuid::text, now()), NULL);
