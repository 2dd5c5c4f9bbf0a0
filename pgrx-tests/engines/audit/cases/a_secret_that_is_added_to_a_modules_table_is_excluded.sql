-- modules: tenancy
-- slow
-- An application adds a token to a table that the module audits, and later drops it.
SET search_path = tenancy;
ALTER TABLE customers ADD portal_token text;
INSERT INTO organizations (id, name, slug) VALUES (test.id(1), 'Acme', 'acme');
INSERT INTO customers (organization_id, name, status, portal_token) VALUES (test.id(1), 'Ada', 'active', 'hush');
SELECT test.equal(array_agg(l::text ~ 'hush'), '{f}') FROM audit_logs l WHERE l::text ~ 'Ada';
SELECT test.equal(count(*), 0, 'differences of triggers') FROM community_core.verify_module() d WHERE d::text ~ 'audit_record';
ALTER TABLE customers DROP portal_token;
SELECT test.equal(count(*), 0, 'differences after the drop') FROM community_core.verify_module() d WHERE d::text ~ 'audit_record';
