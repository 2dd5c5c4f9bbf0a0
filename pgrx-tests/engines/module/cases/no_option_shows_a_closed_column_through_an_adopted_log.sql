-- slow
-- The application's customers have a private column, and its own policy shows every entry of its log.
\ir ../ordinary_owner.sql
CREATE TABLE customers (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), organization_id uuid NOT NULL, name text NOT NULL, status text NOT NULL, credit_limit int);
CREATE TABLE audit_logs (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), organization_id uuid NOT NULL, user_id uuid, action text NOT NULL,
    table_name text NOT NULL, record_id uuid, old_data jsonb, new_data jsonb, created_at timestamptz DEFAULT now());
CREATE POLICY members_read ON audit_logs FOR SELECT TO authenticated USING (true);
\set install 'SELECT community_core.install_module(''tenancy'', ''public'')'
\set open_log 'SELECT community_core.set_option(''audit_logs'', ''module_access'', ''on'')'
\set close_customers 'SELECT community_core.set_option(''customers'', ''module_access'', ''off'')'

-- The installation would enable the policy, and grant SELECT.
SELECT test.fails(:'install', '55000', 'credit_limit.*DROP POLICY members_read ON public.audit_logs');
ALTER TABLE audit_logs ENABLE ROW LEVEL SECURITY;
:install;
SELECT test.fails(:'open_log', '55000', 'credit_limit.*GRANT SELECT ON public.audit_logs TO authenticated');

SAVEPOINT closed;
GRANT SELECT ON public.audit_logs TO authenticated;
:open_log;
ROLLBACK TO closed;

DROP POLICY members_read ON public.audit_logs;
:open_log;
-- A repair would restore the revoked grant, but an upgrade leaves it alone.
REVOKE SELECT ON audit_logs FROM authenticated;
CREATE POLICY members_read ON audit_logs FOR SELECT TO authenticated USING (true);
SELECT test.equal(count(*), 1, 'upgraded modules') FROM community_core.migrate_modules() m WHERE m::text LIKE '(tenancy,%,)';
SELECT test.holds(NOT has_table_privilege('authenticated', 'audit_logs', 'SELECT'), 'the log stays unreadable');
SELECT test.fails(:'install', '55000', 'credit_limit');
ROLLBACK TO closed;

-- The log is opened first, and the table is closed later.
SELECT community_core.set_option('customers', 'module_access', 'on');
:open_log;
SELECT test.fails(:'close_customers', '55000', $$first run SELECT community_core.set_option\('public.audit_logs', 'module_access', 'off'\)$$);
SELECT community_core.set_option('public.audit_logs', 'module_access', 'off');
:close_customers;
SELECT test.holds(NOT has_table_privilege('authenticated', 'audit_logs', 'SELECT'), 'the log is closed');
ROLLBACK;
