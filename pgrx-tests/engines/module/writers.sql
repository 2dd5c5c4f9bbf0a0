-- The tables from which an application may derive privileges, and the functions that members get only while the table is open.
CREATE TABLE test.writers (schema, relation, functions) AS VALUES
    ('forum', 'profiles', '{complete_goal, pause_goal, resume_goal, start_goal}'::text[]),
    ('spaces', 'space_members', '{invite_member, join_space, set_member_role, set_member_status}'),
    ('tenancy', 'organization_members', '{accept_invitation, create_organization, hand_over_organization, set_member_role}');

CREATE FUNCTION test.callable(schema text, role name DEFAULT 'authenticated') RETURNS text[]
RETURN ARRAY(SELECT proname::text FROM pg_proc
             WHERE pronamespace = schema::regnamespace AND has_function_privilege(role, oid, 'EXECUTE') ORDER BY 1);
