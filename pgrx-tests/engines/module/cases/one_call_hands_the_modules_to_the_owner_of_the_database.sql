-- modules: founders, tenancy
-- Roles belong to the whole server, so this one is rolled back.
BEGIN;
CREATE ROLE case_heir;
ALTER DATABASE :"DBNAME" OWNER TO case_heir;
SET ROLE case_heir;
SELECT test.fails('SELECT community_core.hand_over_modules()', '42501', 'superuser');
SELECT hint FROM community_core.status() WHERE check_name = 'owner' AND level = 'error' \gset
RESET ROLE;
SELECT :'hint' \gexec
SELECT test.equal(community_core.hand_over_modules(), 0);
SELECT test.equal(string_agg(relname, ', '), NULL) FROM pg_class
WHERE relnamespace::regnamespace::text ~ '^(auth|founders|tenancy|community_state)' AND relowner <> 'case_heir'::regrole;
SET ROLE case_heir;
SELECT test.equal(string_agg(check_name || ' ' || detail, ', '), NULL) FROM community_core.status() WHERE level = 'error';
SELECT test.equal(count(*), 0) FROM community_core.verify_module();
INSERT INTO auth.users (id) VALUES (test.id(1));
DELETE FROM auth.users;
ROLLBACK;
