-- modules: none
-- Triggers, a default and a constraint on a log's seal and head tables insert rows into calls,
-- where a deferred trigger marks each row. A deferred trigger fires only if its row is written
-- before the pre-commit callback.
SET search_path = public, community_core;
CREATE TABLE plans (id serial PRIMARY KEY);
CREATE TABLE calls (id serial PRIMARY KEY, is_in_time bool DEFAULT false);
CREATE FUNCTION confirm() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE public.calls SET is_in_time = true WHERE id = NEW.id;
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER confirm AFTER INSERT ON calls INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION confirm();
CREATE FUNCTION called() RETURNS bool LANGUAGE sql AS 'INSERT INTO public.calls DEFAULT VALUES RETURNING true';
CREATE FUNCTION fired() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM public.called(); RETURN NULL; END $$;
CREATE PROCEDURE expect(number int, claim text) LANGUAGE sql AS $$
    SELECT test.equal(count(*), number, claim), test.equal(count(*) FILTER (WHERE is_in_time), number, claim) FROM calls;
    DELETE FROM calls $$;
CREATE TABLE log_of_calls (id serial PRIMARY KEY, operation text, new_data jsonb);
SELECT create_audit_log('log_of_calls'), audit_changes('calls', 'log_of_calls'), audit_changes('plans');
INSERT INTO plans DEFAULT VALUES;

CREATE TRIGGER own AFTER UPDATE ON audit_log_head FOR EACH ROW EXECUTE FUNCTION fired();
BEGIN;
SAVEPOINT undone;
INSERT INTO plans DEFAULT VALUES;
ROLLBACK TO undone;
INSERT INTO plans DEFAULT VALUES;
SET CONSTRAINTS ALL IMMEDIATE;
CALL expect(0, 'seals wait for the commit');
SET CONSTRAINTS ALL DEFERRED;
COMMIT;
CALL expect(1, 'a trigger on the heads');
DROP TRIGGER own ON audit_log_head;

BEGIN;
INSERT INTO plans DEFAULT VALUES;
CREATE TRIGGER own AFTER INSERT ON audit_log_seal FOR EACH ROW EXECUTE FUNCTION fired();
COMMIT;
CALL expect(0, 'a trigger that is younger than the entry');
INSERT INTO plans VALUES (DEFAULT), (DEFAULT);
CALL expect(2, 'a trigger on the seals');
DROP TRIGGER own ON audit_log_seal;

BEGIN;
INSERT INTO plans DEFAULT VALUES;
ALTER TABLE audit_log_seal ADD own bool, ALTER own SET DEFAULT called(), ADD CHECK (called()) NOT VALID;
COMMIT;
CALL expect(2, 'a default and a constraint that are younger than the entry');
BEGIN;
INSERT INTO plans DEFAULT VALUES;
PREPARE TRANSACTION :'DBNAME';
COMMIT PREPARED :'DBNAME';
CALL expect(2, 'the same in a prepared transaction');
SELECT test.equal(min(detail), NULL, 'entries that this code wrote into another log are sealed too') FROM verify_audit();
