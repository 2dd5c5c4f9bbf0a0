-- modules: none
-- A role with EXECUTE, here pg_monitor, owns no log. Later the log rejects all erasures.
SET search_path = public, community_core;
SET client_min_messages = error;
GRANT EXECUTE ON FUNCTION erase_audit_actor, erase_audit_subject, erase_audit_record, verify_erasure TO pg_monitor;
SET ROLE pg_monitor;
SELECT test.equal(count(*), 0, 'without logs, there is nothing to erase') FROM erase_audit_actor('7');
RESET ROLE;

CREATE TABLE users (id int PRIMARY KEY);
SELECT audit_tables();
SELECT declare_people('users');
SET request.jwt.claims = '{"sub": "7"}';
INSERT INTO users VALUES (1);
CREATE TABLE departures (id int);
CREATE FUNCTION erase_new() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN PERFORM community_core.erase_audit_actor(NEW.id::text); RETURN NULL; END $$;
CREATE TRIGGER erase_new AFTER INSERT ON departures FOR EACH ROW EXECUTE FUNCTION erase_new();
GRANT ALL ON users, departures TO pg_monitor;

SET ROLE pg_monitor;
SELECT test.fails($$SELECT erase_audit_actor('7')$$, '42501', 'SECURITY DEFINER'),
       test.fails($$SELECT erase_audit_subject(test.id(7))$$, '42501', 'SECURITY DEFINER'),
       test.fails($$SELECT verify_erasure('users', '7')$$, '42501', 'public_audit.audit_log');
SELECT test.equal(min(found_in), 'table', 'a partial search still returns its findings') FROM verify_erasure('users', '1');
INSERT INTO departures VALUES (7);
RESET ROLE;

GRANT USAGE ON SCHEMA public_audit TO pg_monitor;
GRANT SELECT ON public_audit.audit_log TO pg_monitor;
SET ROLE pg_monitor;
SELECT test.equal(count(*), 0, 'a reader of the whole log finds nothing') FROM verify_erasure('users', '8');
RESET ROLE;

BEGIN;
CREATE TABLE letters (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
SET ROLE pg_monitor;
SELECT test.fails($$SELECT verify_erasure('users', '8')$$, '42501', 'all rows of public.letters');
RESET ROLE;
GRANT SELECT ON letters TO pg_monitor;
ALTER TABLE letters ENABLE ROW LEVEL SECURITY;
SET ROLE pg_monitor;
SELECT test.fails($$SELECT verify_erasure('users', '8')$$, '42501', 'all rows of public.letters');
RESET ROLE;
CREATE FUNCTION remains(id text) RETURNS bigint LANGUAGE sql SECURITY DEFINER
AS $$ SELECT count(*) FROM community_core.verify_erasure('public.users', id) $$;
SET ROLE pg_monitor;
SELECT test.equal(remains('8'), 0, 'the hint works');
ROLLBACK;

ALTER TABLE public_audit.audit_log ENABLE ROW LEVEL SECURITY;
SELECT stop_audit_changes('users');
SET ROLE pg_monitor;
SELECT test.fails($$SELECT verify_erasure('users', '7')$$, '42501', 'cannot read all entries'),
       test.fails($$SELECT erase_audit_record('users', '1')$$, '42501', 'SECURITY DEFINER');
RESET ROLE;

ALTER TABLE public_audit.audit_log ADD CONSTRAINT has_actor CHECK (actor_id IS NOT NULL);
SELECT test.fails($$SELECT erase_audit_actor('7')$$, '55000', 'has_actor');
INSERT INTO departures VALUES (7);
