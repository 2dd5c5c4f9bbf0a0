-- modules: founders, tenancy
-- slow
-- Roles belong to the whole server, so this one is rolled back.
BEGIN;
CREATE ROLE case_heir;
ALTER DATABASE :"DBNAME" OWNER TO case_heir;
SET ROLE case_heir;
SELECT test.fails('SELECT community_core.migrate_modules()', '42501', 'superuser');
SELECT hint FROM community_core.status() WHERE check_name = 'owner' AND level = 'error' \gset
RESET ROLE;
-- A table outside the modules is joined with them, and must change hands too.
CREATE TABLE badges (cohort_id uuid);
ALTER TABLE founders.cohorts ADD badges int NOT NULL DEFAULT 0;
SELECT community_core.create_rollup('founders.cohorts', 'badges', 'count(*)', 'badges', '{cohort_id}');
SELECT :'hint' \gexec
SELECT test.equal(level, 'error') FROM community_core.status() WHERE check_name = 'owner';
ALTER TABLE badges OWNER TO case_heir;
SELECT :'hint' \gexec
SELECT test.equal(string_agg(relname, ', '), NULL) FROM pg_class
WHERE relnamespace::regnamespace::text ~ '^(auth|founders|tenancy|community_state)' AND relowner <> 'case_heir'::regrole;
SET ROLE case_heir;
SELECT test.equal(string_agg(check_name || ' ' || detail, ', '), NULL) FROM community_core.status() WHERE level = 'error';
SELECT test.equal(count(*), 0) FROM community_core.verify_module();
INSERT INTO auth.users (id) VALUES (test.id(1));
DELETE FROM auth.users;
ROLLBACK;
