-- modules: none
-- slow
SET client_min_messages = error;
CREATE SCHEMA app;
CREATE TABLE app.audit_logs_seal (x int CONSTRAINT organizations_pkey UNIQUE);
CREATE TABLE app.retention_log (run_id uuid, table_name text, policy text, cutoff timestamptz, rows bigint, failure text);
CREATE SEQUENCE app.customers;
CREATE TYPE app.revenue AS (amount int);
CREATE TABLE app.audit_logs (id uuid PRIMARY KEY, x int CONSTRAINT own_key REFERENCES app.audit_logs_seal (x) ON DELETE CASCADE,
                             user_id uuid CONSTRAINT audit_logs_user_id_fkey REFERENCES app.audit_logs ON DELETE SET NULL);
CREATE TABLE test.plan AS SELECT detail FROM community_core.plan_module('tenancy', 'app') WHERE effect = 'stop';
SELECT test.equal(array_agg(detail ORDER BY detail COLLATE "C"), ARRAY[
    'composite type revenue has the name of the module''s table',
    'foreign key own_key would change or delete entries of the log audit_logs',
    'index organizations_pkey has the name of the module''s constraint',
    'sequence customers has the name of the module''s table',
    'table audit_logs_seal has the name of a table that an engine creates, and another shape',
    'table retention_log has the name of a table that an engine creates, and another shape']) FROM test.plan;
SELECT test.fails($$SELECT community_core.install_module('tenancy', 'app')$$, '42710', '(?q)' || string_agg(detail, '; ')) FROM test.plan;

CREATE SCHEMA types;
CREATE TYPE types.user_state AS ENUM ('active', 'suspended', 'deleted', 'verified');
CREATE DOMAIN types.invite_state AS text;
SELECT test.equal(string_agg(detail, '; '), 'type invite_state has the name of the module''s enum type; enum type user_state lacks ''unverified''')
FROM community_core.plan_module('linkup', 'types') WHERE effect = 'stop';

-- The schema holds nothing that a module could adopt.
CREATE SCHEMA bare;
CREATE SEQUENCE bare.customers;
SELECT test.fails($$SELECT community_core.install_module('tenancy', 'bare')$$, '42P07', 'sequence customers has the name');
