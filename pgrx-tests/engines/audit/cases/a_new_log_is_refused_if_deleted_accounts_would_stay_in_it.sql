-- modules: none
-- auth.users belongs to another role than the application's tables.
CREATE SCHEMA auth;
CREATE TABLE auth.users (id uuid PRIMARY KEY);
INSERT INTO auth.users VALUES (test.id(1));
\ir ../warnings.sql
CREATE TABLE notes (id int PRIMARY KEY);
DO $$ DECLARE hint text; BEGIN
    PERFORM audit_tables();
EXCEPTION WHEN insufficient_privilege THEN
    GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
    PERFORM set_config('test.hint', hint, false);
END $$;
RESET SESSION AUTHORIZATION;
SELECT current_setting('test.hint') \gexec

SET SESSION AUTHORIZATION :"owner";
SELECT audit_tables();
SELECT set_config('request.jwt.claims', json_build_object('sub', test.id(1))::text, false);
INSERT INTO notes VALUES (1);
RESET SESSION AUTHORIZATION;
SELECT test.equal(count(actor_id), 1, 'entries with an actor') FROM public_audit.audit_log;
DELETE FROM auth.users;
SELECT test.equal(count(actor_id), 0, 'entries with an actor after the deletion') FROM public_audit.audit_log;
