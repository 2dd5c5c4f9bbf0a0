-- The owner, who is no superuser, keeps the imported dates of all customers.
-- slow
SELECT 'CREATE ROLE ledger_owner' WHERE to_regrole('ledger_owner') IS NULL \gexec
ALTER DATABASE :"DBNAME" OWNER TO ledger_owner;
SET community_core.modules = 'tenancy';
CREATE EXTENSION community_core;
SET ROLE ledger_owner;
SET search_path = tenancy, public;
INSERT INTO organizations (id, name, slug) VALUES (test.id(1), 'Firm', 'firm');
INSERT INTO customers (id, organization_id, name, status) SELECT test.id(n), test.id(1), 'Bo', 'active' FROM generate_series(1, 3) n;
UPDATE customers SET last_purchase_date = '2024-06-01';
CREATE VIEW public.findings AS SELECT * FROM community_core.status()
WHERE level <> 'ok' AND check_name IN ('maintenance', 'counter_drift', 'counter_problem', 'attachment', 'trigger_off');
CREATE VIEW public.levels AS SELECT string_agg(check_name || ' ' || level, ', ' ORDER BY check_name, level) AS levels FROM findings;

CALL community_core.maintain();
SELECT test.equal(levels, 'counter_drift warn') FROM levels;
SELECT community_core.run_maintenance_task($$SELECT * FROM community_core.verify_counters('tenancy.customers')$$);
SELECT test.equal(levels, 'counter_drift warn', 'after the task alone') FROM levels;

-- A wrong total is still an error, and so is a wrong value in the application's own rollup.
BEGIN;
ALTER TABLE customers ADD largest_sale numeric;
SELECT community_core.create_rollup('customers', 'largest_sale', 'max(amount)', 'revenue', '{customer_id}', '{id}', protect => false);
ALTER TABLE customers DISABLE TRIGGER zz_protect_rollups;
UPDATE customers SET total_revenue = 7, largest_sale = 7 WHERE id = test.id(1);
ALTER TABLE customers ENABLE TRIGGER zz_protect_rollups;
SELECT community_core.run_maintenance_task($$SELECT * FROM community_core.verify_counters('tenancy.customers')$$);
SELECT test.equal(levels, 'counter_drift error, counter_drift error, counter_drift warn, maintenance error') FROM levels;
SELECT test.equal(detail, '2 faults') FROM findings WHERE check_name = 'maintenance';
SELECT community_core.create_rollup('customers', 'total_revenue', 'sum(amount)', 'revenue', '{customer_id}', '{id}');
SELECT test.equal((sum(total_revenue), count(last_purchase_date))::text, '(0.00,3)', 'after the recount of the totals') FROM customers;
ROLLBACK;

-- After a revoked grant, the hints do not call install_module(). They must still restore the triggers.
REVOKE DELETE ON revenue FROM authenticated;
ALTER TABLE revenue DISABLE TRIGGER maintain_counter_insert;
SELECT hint FROM findings \gexec
SELECT test.equal(levels, 'counter_drift warn', 'after a disabled trigger') FROM levels;
DROP TRIGGER maintain_counter_update ON revenue;
SELECT hint FROM findings \gexec
SELECT test.equal(count(last_purchase_date), 3, 'dates after the hints') FROM customers;
SELECT test.equal(levels, 'counter_drift warn', 'after a dropped trigger') FROM levels;
