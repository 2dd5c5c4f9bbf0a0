-- release: 0.7.0
SET search_path = public, community_core;
SELECT test.fails($$SELECT set_option('choir_audit.audit_log', 'compact_seals', 'on')$$, '55000', 'ALTER EXTENSION community_core UPDATE');
CREATE SCHEMA early CREATE TABLE notes (id int PRIMARY KEY);
SELECT audit_tables(schema => 'early');
ALTER EXTENSION community_core UPDATE;
SELECT test.equal(array_agg(DISTINCT o.value), '{off}') FROM audit_logs() l, options(l.log::regclass) o WHERE o.name = 'compact_seals';

SELECT set_option('choir_audit.audit_log', 'compact_seals', 'on');
UPDATE choir.singers SET name = name || ' junior';
SELECT test.equal(count(*), 2) FROM choir_audit.audit_log_seal WHERE jsonb_typeof(personal -> -1) = 'string';
SELECT set_option('choir_audit.audit_log', 'erase_after', '0');
DELETE FROM choir.singers WHERE id = 2;
SELECT test.equal(count(*), 0) FROM choir_audit.audit_log l WHERE l::text ~ 'Singer 2';
SELECT test.equal(count(*), 0) FROM kept_checkpoint k, verify_audit('choir_audit.audit_log', checkpoint => k.checkpoint);
