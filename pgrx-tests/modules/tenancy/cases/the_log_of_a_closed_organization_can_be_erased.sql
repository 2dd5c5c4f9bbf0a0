-- modules: tenancy
-- Two organizations each have a customer, a sale and an activity that name a person. One closes.
SET search_path = tenancy;
INSERT INTO organizations (id, name, slug) SELECT test.id(n), 'Firm', 'firm-' || n FROM generate_series(1, 2) n;
INSERT INTO customers (organization_id, name, status) SELECT id, 'Wilma', 'active' FROM organizations;
INSERT INTO revenue (organization_id, customer_id, amount, date, description) SELECT organization_id, id, 5, '2026-03-01', 'For Wilma' FROM customers;
INSERT INTO activities (organization_id, customer_id, type, metadata) SELECT organization_id, id, 'login', '{"name": "Wilma"}' FROM customers;
SELECT test.be('service_role'), close_organization('firm-1'), test.be('none');

SELECT test.equal(sum(kept), 0, 'entries that cannot be erased')
FROM (SELECT DISTINCT table_name, record_id FROM audit_logs WHERE organization_id = test.id(1)) AS logged,
     community_core.erase_audit_record(table_name::regclass, record_id::text);
SELECT test.equal(array_agg(DISTINCT organization_id), ARRAY[test.id(2)]) FROM audit_logs WHERE concat(old_data, new_data) ~ 'Wilma';
SELECT test.equal(count(*), 0, 'faults') FROM community_core.verify_audit();
