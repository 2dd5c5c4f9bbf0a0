-- modules: none
-- The audited table orders is passed by mistake to functions and options that expect an audit log.
SET search_path = public, community_core;
CREATE TABLE orders (id int PRIMARY KEY);
SELECT audit_changes('orders');
SELECT test.fails(format('SELECT ' || call, '''orders'''), '55000', 'Pass ''public.audit_log''') FROM unnest(ARRAY[
    'verify_audit(%s)', 'audit_checkpoint(%s)', 'export_audit(%s)', 'export_audit_since(%s, ''x'')', 'seal_audit(%s)', 'seal_audit_shape(%s)',
    'seal_audit_note(%s, ''x'')', 'cut_audit_batch(%s)', 'drop_audit_log(%s)', 'erase_audit_actor(''7'', %s)', 'audit_tables(log => %s)',
    'audit_changes(%s, %1$s)', 'audit_history(%s, ''1'', %1$s)', 'audit_row_at(%s, ''1'', now(), %1$s)', 'erase_audit_record(%s, ''1'', %1$s)']) AS call;
SELECT test.fails(format('SELECT set_option(''orders'', %L, ''1'')', name), '22023', 'Pass ''public.audit_log''') FROM options('audit_log');
\set said `psql -XAtqc "CALL community_core.cut_audit_log('orders')" 2>&1`
SELECT test.holds(:'said' ~ 'Pass ''public.audit_log''', :'said');
\ir ../../../support/hints.sql
CALL test.follow_hint($$SELECT create_audit_log('orders')$$, '22023');
SELECT create_audit_log('orders');
