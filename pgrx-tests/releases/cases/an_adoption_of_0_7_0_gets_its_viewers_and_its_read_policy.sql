-- release: 0.7.0
\set modules tenancy
\ir ../../support/fewer_modules.sql
-- The rows and the registry as 0.7.0 left them after adopting a closed table with viewers and a working policy.
ALTER TABLE tenancy.profiles DROP CONSTRAINT profiles_role_check,
    ADD CONSTRAINT profiles_role_check CHECK (role IN ('admin', 'member', 'viewer'));
SET session_replication_role = replica;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(5001, 6100) n;
INSERT INTO tenancy.organizations (id, name, slug) VALUES (test.id(5001), 'Adopted', 'adopted');
INSERT INTO tenancy.profiles (id, email, organization_id, role) SELECT test.id(n), '', test.id(5001), 'viewer' FROM generate_series(5001, 6100) n;
RESET session_replication_role;
CREATE VIEW public.own_profiles AS SELECT organization_id FROM tenancy.profiles WHERE id = auth.uid();
GRANT SELECT ON public.own_profiles TO authenticated;
UPDATE community_state.module SET adopted = '{profiles}' WHERE schema = 'tenancy';
INSERT INTO community_state.module_object
SELECT schema, 'before', ordinal, kind, relation, name, definition FROM community_state.module_object
WHERE (schema, origin, relation) = ('tenancy', 'module', 'profiles') AND kind IN ('table', 'column', 'grant');
INSERT INTO community_state.module_object VALUES
    ('tenancy', 'before', 9001, 'access', 'profiles', 'withheld', 'policy'),
    ('tenancy', 'before', 9002, 'superseded', '', 'POLICY "Users can view profiles in org" ON tenancy.profiles',
     'CREATE POLICY "Users can view profiles in org" ON tenancy.profiles FOR SELECT USING (organization_id IN (TABLE public.own_profiles))');
DROP POLICY profiles_select_people ON tenancy.profiles;
DELETE FROM community_state.module_object WHERE (schema, name) = ('tenancy', 'profiles_select_people');

ALTER EXTENSION community_core UPDATE;
CALL community_core.catch_up();
SELECT test.equal(count(*), 1100) FROM tenancy.organization_members WHERE role = 'viewer';
SELECT test.equal(string_agg(s::text, ', '), NULL) FROM community_core.status() s WHERE check_name IN ('adopted_rows', 'rules') AND level <> 'ok';
SELECT tenancy.remove_member(test.id(6100));
SELECT test.be(5001);
SELECT test.equal(count(*), 1099) FROM tenancy.profiles;
