-- modules: none
-- slow
-- The application has one role, which owns its tables and their log, and forces row-level security.
\ir ../warnings.sql
CREATE TABLE documents (id int PRIMARY KEY, tenant_id int, title text, created_at timestamptz DEFAULT now());
CREATE TABLE countries (id int PRIMARY KEY);
SELECT audit_tables('{countries}');
ALTER TABLE public_audit.audit_log ADD tenant_id int;
SELECT audit_tables();
INSERT INTO countries VALUES (1);
INSERT INTO documents SELECT id, least(id, 2), 'Offer ' || id FROM generate_series(1, 6) id;
UPDATE documents SET created_at = '2000-01-01' WHERE id > 4;
ALTER TABLE documents ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON documents USING (tenant_id = current_setting('app.tenant')::int);
SET app.tenant = 1;
SELECT test.equal(count(*), 1, 'entries without FORCE') FROM audit_history('documents', '2');

ALTER TABLE documents FORCE ROW LEVEL SECURITY;
CREATE PROCEDURE is_refused() LANGUAGE sql AS $body$
SELECT test.fails('SELECT ' || call, '42501', 'row-level security limits') FROM unnest(ARRAY[
    $$audit_history('documents', '2')$$, $$audit_row_at('documents', '2', now())$$, $$audit_feed('documents')$$,
    $$restore_row('documents', '2', '3')$$, $$revert_changes('documents', '3')$$]) call;
SELECT test.equal(array_agg(table_name), '{public.countries}') FROM audit_feed('public_audit.audit_log');
$body$;
CALL is_refused();
SELECT test.equal(test.warned(), 'warn audit_reader public_audit.audit_log ' || :'owner');
SELECT test.equal(erased, 1, 'erased entries') FROM erase_audit_record('documents', '3');

BEGIN;
DO $$
DECLARE
    hint text;
BEGIN
    PERFORM audit_history('documents', '2');
EXCEPTION WHEN insufficient_privilege THEN
    GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
    EXECUTE test.offered(hint, 'accepted');
END $$;
SELECT test.equal(count(*), 1, 'entries of an accepted owner'), test.equal(test.warned(), NULL) FROM audit_history('documents', '2');
ROLLBACK;

-- Policies on the log do not apply to its owner unless they are forced.
ALTER TABLE public_audit.audit_log ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON public_audit.audit_log FOR SELECT USING (tenant_id = current_setting('app.tenant')::int);
CALL is_refused();
CALL test.follow_hint($$SELECT audit_history('documents', '2')$$, '42501');
SELECT test.equal(test.warned(), NULL);

-- audit_row_at runs the statements of audit_history without the policies too, and must not leave such a plan behind.
SELECT test.equal(audit_row_at('documents', '1', now()) ->> 'title', 'Offer 1');
SELECT test.equal(count(*), 0, 'entries of another tenant') FROM audit_history('documents', '2');
SELECT test.equal(audit_row_at('documents', '2', now()), NULL);
SELECT test.equal(array_agg(key), '{1}') FROM audit_feed('public_audit.audit_log');
UPDATE documents SET title = 'Mistake';
SELECT revert_changes('documents', entry) FROM audit_feed('documents', page_size => 1);
SELECT test.equal(title, 'Offer 1') FROM documents;
SET app.tenant = 2;
ALTER POLICY own ON public_audit.audit_log USING (tenant_id = 2 AND operation = 'INSERT');
SELECT test.equal(count(*), 1, 'visible entries of an updated row') FROM audit_history('documents', '5');
SELECT test.fails($$SELECT audit_row_at('documents', '5', now())$$, '42501', 'hides entries');

-- Erasure, retention, verification and export see all entries.
SET app.tenant = 7;
SELECT test.equal(erased, 1, 'erased entries') FROM erase_audit_record('documents', '4');
SELECT create_retention_policy('documents', 'created_at', keep => '1 year', action => 'delete');
SELECT set_option('documents', 'erase_log', 'on');
CALL maintain();
SELECT test.equal(count(*), 0, 'faults') FROM verify_audit();
SELECT test.equal(count(*), 0, 'differences') FROM verify_recording('countries');
SELECT test.fails($$SELECT * FROM audit_table_at('countries', now())$$, '42501', 'hides rows');
SELECT test.equal(count(*), 13, 'exported entries') FROM export_audit('public_audit.audit_log') line WHERE line::jsonb ->> 'values' IS NOT NULL;
RESET SESSION AUTHORIZATION;
SELECT test.equal(array_agg(DISTINCT record_id), '{1,2}') FROM public_audit.audit_log l WHERE l::text ~ 'Offer';

SET session_replication_role = replica;
DELETE FROM countries;
RESET session_replication_role;
SET SESSION AUTHORIZATION :"owner";
SELECT test.equal(array_agg(key), '{1}', 'unlogged deletions') FROM verify_recording('countries');
