-- modules: none
-- A role may read the whole log, although a policy limits it on documents. countries has the policy USING (true).
SELECT 'web_' || pg_backend_pid() AS web, 'staff_' || pg_backend_pid() AS staff \gset
CREATE ROLE :"staff";
CREATE ROLE :"web" IN ROLE :"staff";
SET search_path = public, community_core;
CREATE TABLE documents (id int PRIMARY KEY, title text);
CREATE TABLE countries (id int PRIMARY KEY);
INSERT INTO documents VALUES (1, 'Plan');
ALTER TABLE documents ENABLE ROW LEVEL SECURITY;
ALTER TABLE countries ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON documents USING (id = 1);
CREATE POLICY open ON countries USING (true);
SELECT audit_tables();
GRANT USAGE ON SCHEMA public_audit TO :"staff";
GRANT SELECT ON documents, countries, public_audit.audit_log TO :"staff";
INSERT INTO documents VALUES (2, 'Takeover');
INSERT INTO countries VALUES (1);

SET ROLE :"web";
SELECT test.fails('SELECT ' || call, '42501', 'row-level security limits') FROM unnest(ARRAY[
    $$audit_history('documents', '2')$$, $$audit_row_at('documents', '2', now())$$, $$audit_feed('documents')$$]) call;
SELECT test.equal(array_agg(table_name), '{public.countries}') FROM audit_feed('public_audit.audit_log');
SELECT test.equal(count(*), 1, 'changes of an open table') FROM audit_history('countries', '1');
SELECT test.equal(count(*), 1, 'past rows of an open table') FROM audit_table_at('countries', now());
SELECT test.equal(count(*), 0, 'differences in an open table') FROM verify_recording('countries');
SELECT test.fails($$SELECT audit_table_at('documents', now())$$, '42501');

RESET ROLE;
CREATE POLICY closed ON countries AS RESTRICTIVE TO :"staff" USING (id > 1);
SET ROLE :"web";
SELECT test.fails($$SELECT audit_table_at('countries', now())$$, '42501');
RESET ROLE;
DROP POLICY closed ON countries;

SELECT set_option('public_audit.audit_log', 'accepted', :'staff');
SET ROLE :"web";
SELECT test.equal(audit_row_at('documents', '2', now()) ->> 'title', 'Takeover');

-- With a policy on the log, the role still gets its own row, which has no entries.
RESET ROLE;
SELECT set_option('public_audit.audit_log', 'accepted', NULL);
ALTER TABLE public_audit.audit_log ENABLE ROW LEVEL SECURITY;
SET ROLE :"web";
SELECT test.equal(audit_row_at('documents', '1', now()) ->> 'title', 'Plan'), test.equal(audit_row_at('documents', '2', now()), NULL);

RESET ROLE;
ALTER TABLE public_audit.audit_log DISABLE ROW LEVEL SECURITY;
SELECT stop_audit_changes('documents');
SET ROLE :"web";
SELECT test.fails($$SELECT audit_history('documents', '2', 'public_audit.audit_log')$$, '42501');
SELECT test.equal(array_agg(table_name), '{public.countries}') FROM audit_feed('public_audit.audit_log');
