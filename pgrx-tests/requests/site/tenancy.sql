SET search_path = tenancy;
INSERT INTO organizations (id, name, slug, admin_count) SELECT id, 'Firm', 'firm-' || n, 1 FROM added;
INSERT INTO profiles (id, email, organization_id, role) SELECT id, n || '@example.org', id, 'admin' FROM added;
INSERT INTO organization_members (organization_id, user_id, role) SELECT id, id, 'admin' FROM added;
INSERT INTO organization_invitations (organization_id, email) SELECT id, n || '@example.net' FROM added;
INSERT INTO customers (id, organization_id, name, status, created_at) SELECT id, parent, 'Customer', 'active', at FROM children;
INSERT INTO revenue (organization_id, customer_id, amount, date) SELECT parent, id, 0, current_date - n FROM children;
INSERT INTO activities (organization_id, customer_id, type, created_at) SELECT parent, id, 'login', at FROM children;
INSERT INTO audit_logs (organization_id, action, table_name, created_at) SELECT parent, 'INSERT', 'customers', at FROM children;
INSERT INTO ai_usage_months (id, organization_id, month) SELECT id, id, '2026-03-01' FROM added;
INSERT INTO ai_usage_log (user_id, organization_id, query_id, model, date, month_id)
SELECT parent, parent, id, 'small', '2026-03-01', parent FROM children;
