-- release: 0.2.0
-- slow
SET search_path = public, community_core;
ALTER TABLE shop.history ALTER channel DROP DEFAULT;
SELECT audit_changes('shop.customers', 'shop.history', exclude => '{password_hash}');
UPDATE shop.customers SET plan = 'team' WHERE id = 1;
ALTER EXTENSION community_core UPDATE;
SELECT test.equal(min(v::text), NULL) FROM kept_checkpoint k, verify_audit(checkpoint => k.checkpoint) v;
SELECT test.equal(array_agg(new_data ->> 'plan'), '{free,paid,team}') FROM audit_history('shop.customers', '1');

SELECT id FROM tenancy.customers ORDER BY id LIMIT 1 \gset
SELECT count(*) AS old FROM tenancy.audit_logs WHERE record_id = :'id' AND table_name = 'customers' \gset
UPDATE tenancy.customers SET name = 'Renamed' WHERE id = :'id';
SELECT test.equal(ARRAY[erased, kept], ARRAY[1, :old]::bigint[]) FROM erase_audit_record('tenancy.customers', :'id');

SET community_core.follow_ddl = off;
ALTER TABLE shop.history ALTER operation TYPE bytea USING textsend(operation);
SELECT test.equal(array_agg(fault), '{shape}') FROM verify_audit();
