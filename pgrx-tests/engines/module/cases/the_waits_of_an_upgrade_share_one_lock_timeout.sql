-- modules: tenancy
-- slow
CREATE EXTENSION dblink;
SELECT dblink_connect('upgrade', format('host=%s port=%s dbname=%s user=%s', :'HOST', :'PORT', :'DBNAME', :'USER'));
SET statement_timeout = '60s';
UPDATE community_state.module SET fingerprint = NULL WHERE schema = 'tenancy';
-- The release adds a trigger on auth.users.
DELETE FROM community_state.module_object WHERE (schema, relation) = ('tenancy', 'auth.users')
   AND name = (SELECT tgname FROM pg_trigger WHERE tgfoid = 'tenancy.follow_email'::regproc);
SELECT format('DROP TRIGGER %I ON auth.users', tgname) FROM pg_trigger WHERE tgfoid = 'tenancy.follow_email'::regproc \gexec

-- The rehearsal is rolled back, so only the statements of the upgrade itself leave a row.
CREATE TABLE timeouts (timeout interval);
CREATE FUNCTION note_timeout() RETURNS event_trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO public.timeouts VALUES (current_setting('lock_timeout')::interval);
END $$;
CREATE EVENT TRIGGER note_timeout ON ddl_command_start EXECUTE FUNCTION note_timeout();

SELECT dblink_exec('upgrade', $$SET lock_timeout = '1h'$$);
BEGIN;
DELETE FROM auth.users;
SELECT dblink_send_query('upgrade', 'SELECT count(error) FROM community_core.migrate_modules()');
DO $$
BEGIN
    WHILE NOT EXISTS (SELECT FROM pg_locks WHERE relation = 'auth.users'::regclass AND waitstart < clock_timestamp() - interval '100 ms') LOOP
    END LOOP;
END $$;
COMMIT;
SELECT test.equal(errors, 0) FROM dblink_get_result('upgrade') AS result (errors int);
SELECT test.holds(max(timeout) <= interval '1 hour -100 ms', 'the wait for the locks is spent') FROM timeouts;
