-- modules: tenancy
-- One session has locked a person's membership while another changes the name in their profile. An
-- admin locks a membership before the profile, so waiting for it with the profile locked would
-- deadlock.
INSERT INTO auth.users (id, email) VALUES (test.id(1), 'ada@example.org');
SELECT test.be(1);
SELECT tenancy.create_organization('Acme', 'acme');
SELECT test.be('none');
BEGIN;
SELECT FROM tenancy.organization_members FOR NO KEY UPDATE;
\set renamed `psql -qXAt -c "SET lock_timeout = '5s'" -c "UPDATE tenancy.profiles SET full_name = 'Ada' RETURNING full_name"`
COMMIT;
SELECT test.equal(:'renamed', 'Ada');
