-- modules: none
-- A checkpoint covers one more entry than the log has, as after a failover, and the administrator
-- explains the loss with seal_audit_note. Then the log's id sequence is reset.
SET search_path = public, community_core;
CREATE TABLE orders (id int PRIMARY KEY);
SELECT audit_changes('orders');
INSERT INTO orders VALUES (1);
-- The checkpoint knows a second entry, which the promoted standby never got.
CREATE TABLE kept AS SELECT (audit_checkpoint()::jsonb || '{"size": 2}')::text AS checkpoint;
SELECT test.equal(checkpoint::jsonb ->> 'date', (now() AT TIME ZONE 'UTC')::date::text) FROM kept;
SELECT test.fails($$SELECT seal_audit_note('audit_log', ' ')$$, '22023');
SELECT seal_audit_note('audit_log', 'The standby lacked 3 seconds.');
SELECT test.equal(count(*), 1, 'faults that quote the note')
FROM kept, verify_audit(checkpoint => checkpoint) WHERE detail LIKE '%postgres sealed the note "The standby lacked 3 seconds."';
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('audit_log')" "TABLE kept"`
SELECT test.holds(:'said' ~ 'checkpoint of 2 entries; on \S+, postgres sealed the note "The standby.*status 1', :'said');

-- Logical replication copies no sequence.
ALTER SEQUENCE audit_log_id_seq RESTART;
\connect
INSERT INTO orders VALUES (2);
SELECT test.equal(array_agg(id ORDER BY id), '{1,2}', 'ids of the entries') FROM audit_log;
