-- modules: none
CREATE TABLE halls (id int PRIMARY KEY, door text, sold int NOT NULL DEFAULT 0 CONSTRAINT hall_full CHECK (sold = 0));
CREATE TABLE seats (hall_id int REFERENCES halls);
CREATE INDEX ON seats (hall_id);
CREATE TABLE tickets (id int PRIMARY KEY);
INSERT INTO halls VALUES (1, 'chestnut');
SELECT community_core.create_rollup('halls', 'sold', 'count(*)', 'seats'), community_core.audit_changes('tickets');
INSERT INTO tickets VALUES (1);
DELETE FROM tickets;
CREATE FUNCTION take_seat() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO public.seats VALUES (1); RETURN NULL; END $$;
CREATE TRIGGER take_seat AFTER INSERT ON tickets FOR EACH ROW EXECUTE FUNCTION take_seat();

CREATE FUNCTION failure(OUT name text, OUT detail text, OUT hint text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM community_core.restore_row('tickets', '1', (SELECT id::text FROM audit_log WHERE operation = 'DELETE'));
EXCEPTION WHEN check_violation THEN
    GET STACKED DIAGNOSTICS name = CONSTRAINT_NAME, detail = PG_EXCEPTION_DETAIL, hint = PG_EXCEPTION_HINT;
END $$;
SELECT hint AS advice, test.holds(detail ~ 'chestnut' AND hint <> '') FROM failure() \gset

GRANT ALL ON tickets, seats TO authenticated;
GRANT SELECT ON audit_log TO authenticated;
GRANT USAGE ON SCHEMA community_core TO authenticated;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO authenticated;
SET ROLE authenticated;
SELECT test.equal(ARRAY[name, detail, hint], ARRAY['hall_full', 'The failing row is shown only in the server''s log.', :'advice']) FROM failure();
