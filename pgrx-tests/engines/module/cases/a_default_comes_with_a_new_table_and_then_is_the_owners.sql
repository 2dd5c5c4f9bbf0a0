-- modules: tenancy
-- slow
CREATE VIEW period AS SELECT string_agg(keep, ', ') AS keep FROM community_core.retention_policies();
SELECT test.equal(keep, '90 days') FROM period;

SELECT community_core.create_retention_policy('tenancy.organization_invitations', 'expires_at', '7 days', 'delete');
SELECT test.equal(count(*), 0) FROM community_core.verify_module();
SELECT community_core.remove_module('tenancy');
SELECT test.equal(keep, NULL, 'after the removal') FROM period;
SELECT community_core.install_module('tenancy');
SELECT test.equal(keep, '7 days', 'installed again') FROM period;
SELECT test.equal(count(*), 0) FROM community_core.verify_module();

SELECT community_core.drop_retention_policy('tenancy.organization_invitations', 'delete_expires_at');
SELECT test.equal(count(*), 0) FROM community_core.verify_module();
DROP TRIGGER personal_data_email ON tenancy.organization_invitations;
SELECT community_core.install_module('tenancy');
SELECT test.equal(keep, NULL, 'after a repair') FROM period;
SELECT test.equal(count(*), 0) FROM community_core.verify_module();

SELECT community_core.remove_module('tenancy', drop_data => true);
SELECT test.equal(count(*), 0) FROM pg_namespace WHERE nspname LIKE 'tenancy%';
