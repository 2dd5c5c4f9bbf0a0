-- Table: irs_by_group
-- Revokes the guests' grants on the benchmark that came from default privileges. Either these privileges still exist, or
-- the grant includes INSERT, which is useless on this view. A grant by the application stays.
DO $$
DECLARE
    guest text;
BEGIN
    FOR guest IN
        SELECT DISTINCT CASE acl.grantee WHEN 0 THEN 'PUBLIC' ELSE 'anon' END
        FROM pg_class c, aclexplode(c.relacl) acl
        WHERE c.oid = 'irs_by_group'::regclass AND acl.grantee IN (0, 'anon'::regrole)
          AND (acl.privilege_type = 'INSERT' OR EXISTS (
              SELECT FROM pg_default_acl d, aclexplode(d.defaclacl) given
              WHERE d.defaclrole = c.relowner AND d.defaclnamespace IN (0, c.relnamespace) AND d.defaclobjtype = 'r'
                AND given.grantee = acl.grantee))
    LOOP
        EXECUTE 'REVOKE ALL ON irs_by_group FROM ' || guest;
    END LOOP;
END
$$;
