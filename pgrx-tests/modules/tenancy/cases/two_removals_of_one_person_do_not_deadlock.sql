-- modules: tenancy
-- Two people belong to two organizations each. Concurrent sessions remove the first person from
-- both, and close both organizations of the second.
\ir ../../../support/consequences/table.sql
\ir ../../../support/race.sql
SET search_path = tenancy;
INSERT INTO organizations (id, name, slug) SELECT test.id(n), n, n FROM generate_series(11, 14) n;
INSERT INTO profiles (id) VALUES (test.id(1)), (test.id(2));
INSERT INTO organization_members (organization_id, user_id)
VALUES (test.id(11), test.id(1)), (test.id(12), test.id(1)), (test.id(13), test.id(2)), (test.id(14), test.id(2));

-- The row lock stands for a removal that has reached its membership, but not yet the profile.
CALL test.race('SELECT FROM organization_members WHERE organization_id = test.id(11) FOR UPDATE',
               'SELECT tenancy.remove_member(test.id(1), test.id(12))', 'SELECT remove_member(test.id(1), test.id(11))');
SELECT test.equal(error, NULL) FROM test.other;
CALL test.race('SELECT FROM organization_members WHERE organization_id = test.id(13) FOR UPDATE',
               $$SELECT tenancy.close_organization('14')$$, $$SELECT close_organization('13')$$);
SELECT test.equal(error, NULL) FROM test.other;
SELECT test.equal(count(*), 0, 'memberships left') FROM organization_members;
SELECT test.equal(count(organization_id), 0, 'profiles that still have an organization') FROM profiles;
