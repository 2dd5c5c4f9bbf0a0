-- modules: none
-- A partition of the second level is loaded directly, and then written through its table.
SET search_path = public, community_core;
CREATE TABLE readings (id int PRIMARY KEY, level int) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF readings FOR VALUES FROM (0) TO (100) PARTITION BY RANGE (id);
CREATE TABLE lowest PARTITION OF low DEFAULT;
SELECT audit_changes('readings', erasable => true);
INSERT INTO lowest VALUES (1, 10);
UPDATE readings SET level = 99;
SELECT test.fails(format('SELECT ' || call, partition), '22023', partition || ' has no history.*Pass public.readings instead')
FROM unnest('{low,lowest}'::text[]) partition, unnest(ARRAY[
    $$audit_history(%L, '1')$$, $$audit_history(%L, '1', 'audit_log')$$, $$audit_row_at(%L, '1', now())$$, 'audit_table_at(%L, now())',
    'verify_recording(%L)', 'audit_feed(%L)', $$erase_audit_record(%L, '1')$$, $$restore_row(%L, '1', '1')$$]) call;
SELECT test.equal(erased, 2, 'entries erased through the table') FROM erase_audit_record('readings', '1');

-- A table keeps the history in its former log when it becomes a partition.
CREATE SCHEMA archive;
CREATE TABLE archive.high (id int PRIMARY KEY, level int);
SELECT audit_changes('archive.high');
INSERT INTO archive.high VALUES (100, 5);
SELECT stop_audit_changes('archive.high');
ALTER TABLE readings ATTACH PARTITION archive.high FOR VALUES FROM (100) TO (200);
SELECT test.equal(array_agg(operation), '{INSERT}') FROM audit_history('archive.high', '100', 'archive.audit_log');
