-- release: 0.6.0
\set modules founders,linkup,tenancy
\ir ../../support/fewer_modules.sql
-- The rows and the registry as 0.6.0 left them after adopting tables, two of them closed.
SET session_replication_role = replica;
INSERT INTO auth.users (id, raw_user_meta_data) SELECT test.id(n), '{"full_name": "Ada Quill"}' FROM generate_series(5001, 6100) n;
INSERT INTO tenancy.organizations (id, name, slug, updated_at) VALUES (test.id(5001), 'Adopted', 'adopted', '2020-01-01');
INSERT INTO tenancy.profiles (id, email, organization_id, role)
SELECT test.id(n), '', test.id(5001), CASE n WHEN 6100 THEN 'admin' ELSE 'member' END FROM generate_series(5001, 6100) n;
INSERT INTO founders.community_profiles (user_id, display_name, visibility_settings) SELECT test.id(n), 'Ada', '{}' FROM generate_series(5001, 6100) n;
RESET session_replication_role;
UPDATE community_state.module m SET adopted = ARRAY[t.name]
FROM (VALUES ('tenancy', 'profiles'), ('linkup', 'linkups')) AS t (schema, name) WHERE m.schema = t.schema;
INSERT INTO community_state.module_object
SELECT schema, 'before', ordinal, kind, relation, name, definition FROM community_state.module_object JOIN community_state.module USING (schema)
WHERE origin = 'module' AND relation = ANY (adopted) AND kind IN ('table', 'column');
INSERT INTO community_state.module_object VALUES
    ('tenancy', 'before', 9001, 'access', 'profiles', 'withheld', 'policy'),
    ('linkup', 'before', 9001, 'access', 'linkups', 'withheld', 'policy'),
    ('linkup', 'before', 9002, 'superseded', '', 'POLICY linkups_select_member ON linkup.linkups',
     'CREATE POLICY linkups_select_member ON linkup.linkups FOR SELECT USING (initiator_user_id = auth.uid())');
DROP POLICY linkups_select_member ON linkup.linkups;
DELETE FROM community_state.module_object WHERE name = 'linkups_select_member';

\set said `psql -qXAt -c "ALTER EXTENSION community_core UPDATE" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING[^\n]*no longer call[^\n]*create_organization' AND :'said' !~ 'ERROR', :'said');
SELECT test.holds(NOT has_function_privilege('authenticated', 'tenancy.create_organization'::regproc, 'EXECUTE'));
SELECT test.equal(count(*), 1) FROM pg_policies WHERE policyname = 'linkups_select_member' AND qual ~ 'initiator_user_id';
CALL community_core.catch_up();
SELECT test.equal(count(*), 1100) FROM tenancy.organization_members WHERE organization_id = test.id(5001);
SELECT test.holds(admin_count = 1 AND updated_at = '2020-01-01') FROM tenancy.organizations WHERE id = test.id(5001);
SELECT test.equal(count(*), 1100) FROM founders.member_names WHERE user_id BETWEEN test.id(5001) AND test.id(6100) AND display_name IS NULL;
SELECT test.equal(string_agg(s::text, ', '), NULL) FROM community_core.status() s WHERE check_name IN ('adopted_rows', 'rules') AND level <> 'ok';
