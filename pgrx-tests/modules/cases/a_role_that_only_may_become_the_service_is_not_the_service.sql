-- modules: all
-- A NOINHERIT role is a member of service_role, like PostgREST's authenticator. is_service() is
-- called as that role and as service_role.
BEGIN;
CREATE ROLE case_authenticator NOINHERIT IN ROLE service_role;
GRANT USAGE ON SCHEMA community_core, linkup TO case_authenticator;
GRANT EXECUTE ON FUNCTION community_core.is_service, linkup.is_service TO case_authenticator;
SET ROLE case_authenticator;
SELECT test.equal(linkup.is_service(), false);
SET ROLE service_role;
SELECT test.holds(linkup.is_service() AND forum.is_staff() AND spaces.is_staff());
ROLLBACK;
