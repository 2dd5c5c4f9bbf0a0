-- slow
-- Four organizations each have a customer, a sale and an activity that name a person. The server
-- copies the customer of the first to the fourth. The modules' owner is no superuser.
SELECT 'CREATE ROLE ledger_owner' WHERE to_regrole('ledger_owner') IS NULL \gexec
ALTER DATABASE :"DBNAME" OWNER TO ledger_owner;
SET community_core.modules = 'tenancy';
CREATE EXTENSION community_core;
SET ROLE ledger_owner;
SET search_path = tenancy, public;
INSERT INTO organizations (id, name, slug) SELECT test.id(n), 'Firm', n FROM generate_series(1, 4) n;
INSERT INTO customers (id, organization_id, name, status) SELECT id, id, 'Wilma', 'active' FROM organizations;
INSERT INTO revenue (organization_id, customer_id, amount, date, description) SELECT id, id, 5, '2026-03-01', 'For Wilma' FROM customers;
INSERT INTO activities (organization_id, customer_id, type, metadata) SELECT id, id, 'login', '{"name": "Wilma"}' FROM customers;
DELETE FROM customers WHERE id = test.id(1);
INSERT INTO customers (id, organization_id, name, status) VALUES (test.id(1), test.id(4), 'Wilma', 'active');
CREATE VIEW public.named AS
SELECT string_agg(DISTINCT right(organization_id::text, 1), '') FROM audit_logs WHERE concat(old_data, new_data) ~ 'Wilma';

SELECT close_organization('1');
CALL community_core.maintain();
SELECT test.equal((TABLE named), '234');
SELECT test.equal(new_data ->> 'name', 'Wilma', 'the copy keeps its history') FROM audit_logs
WHERE record_id = test.id(1) AND organization_id = test.id(4);

SELECT community_core.set_option('audit_logs', 'hold', 'A lawsuit');
DELETE FROM organizations WHERE id = test.id(2);
CALL community_core.maintain();
SELECT test.equal((TABLE named), '234', 'under a legal hold');
SELECT community_core.set_option('audit_logs', 'hold', NULL);

-- A deletion is taken back before maintain() runs.
DELETE FROM organizations WHERE id = test.id(3);
INSERT INTO organizations (id, name, slug) VALUES (test.id(3), 'Firm', '3');
CALL community_core.maintain();
SELECT test.equal((TABLE named), '34');
SELECT test.equal(count(*), 0, 'faults') FROM community_core.verify_audit();
SELECT test.equal(count(*), 0, 'findings') FROM community_core.status() WHERE check_name = 'closed_organization' AND level <> 'ok';
