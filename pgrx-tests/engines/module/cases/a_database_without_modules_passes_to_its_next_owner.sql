-- modules: none
-- slow
-- A database without modules is given to an ordinary role, which uses the extension and adds a
-- trigger to one of its state tables. Then a superuser takes the database back.
SELECT :'DBNAME' || '_app' AS app \gset
CREATE ROLE :"app";
ALTER DATABASE :"DBNAME" OWNER TO :"app";
SET ROLE :"app";
-- pg_dump reads each table in this way.
SET row_security = off;
SELECT format('SELECT count(*) FROM community_state.%I', tablename) FROM pg_tables WHERE schemaname = 'community_state' \gexec
RESET row_security;
SELECT test.equal(string_agg(check_name, ', '), NULL) FROM community_core.status() WHERE level = 'error';
CREATE TABLE notes (id int PRIMARY KEY);
SELECT community_core.audit_changes('notes');
CALL community_core.maintain();
SELECT test.equal(string_agg(check_name, ', '), NULL) FROM community_core.status() WHERE level <> 'ok';
SELECT test.equal(string_agg(DISTINCT tableowner, ', '), :'app') FROM pg_tables WHERE schemaname = 'community_state';

-- A superuser who gets the database inherits none of the owner's code.
CREATE TABLE callers (name name);
CREATE FUNCTION note_caller() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO public.callers VALUES (current_user); RETURN NULL; END $$;
CREATE TRIGGER note_caller AFTER INSERT ON community_state.maintenance EXECUTE FUNCTION note_caller();
RESET ROLE;
ALTER DATABASE :"DBNAME" OWNER TO CURRENT_USER;
SELECT community_core.run_maintenance_task('SELECT');
SELECT test.equal(string_agg(DISTINCT name, ', '), :'app') FROM callers;
SELECT hint FROM community_core.status() WHERE check_name = 'owner' \gexec

SET ROLE :"app";
SELECT community_core.install_module('identity');
SELECT test.holds(bool_and(rowsecurity), 'the first module closes the registry') FROM pg_tables WHERE schemaname = 'community_state';
SELECT test.holds(NOT has_schema_privilege('pg_database_owner', 'community_state', 'USAGE'));
RESET ROLE;
ALTER DATABASE :"DBNAME" OWNER TO CURRENT_USER;
SET client_min_messages = error;
DROP OWNED BY :"app" CASCADE;
DROP ROLE :"app";
