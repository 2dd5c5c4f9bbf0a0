-- modules: none
CREATE FUNCTION error_of(statement text) RETURNS text[] LANGUAGE plpgsql AS $$
DECLARE
    s text; t text; c text; d text; n text; detail text; hint text; context text;
BEGIN
    EXECUTE statement;
    RETURN NULL;
EXCEPTION WHEN OTHERS THEN
    GET STACKED DIAGNOSTICS s = SCHEMA_NAME, t = TABLE_NAME, c = COLUMN_NAME, d = PG_DATATYPE_NAME, n = CONSTRAINT_NAME,
        detail = PG_EXCEPTION_DETAIL, hint = PG_EXCEPTION_HINT, context = PG_EXCEPTION_CONTEXT;
    RETURN ARRAY[SQLSTATE, s, t, c, d, n, SQLERRM, detail, hint,
                 regexp_count(context, 'function (public.)?refuse\(')::text, regexp_count(context, 'function (public.)?error_of')::text];
END $$;
CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    RAISE SQLSTATE 'PT429' USING MESSAGE = 'a|b %s 100%25 ü', DETAIL = E'two\nlines', HINT = 'wait',
        SCHEMA = 's', TABLE = 't', COLUMN = 'c', DATATYPE = 'd', CONSTRAINT = 'n';
END $$;
CREATE FUNCTION arrives_whole(statement text, refusing regclass) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('CREATE TRIGGER refuse BEFORE INSERT OR UPDATE ON %s FOR EACH ROW EXECUTE FUNCTION refuse()', refusing);
    PERFORM test.equal(error_of(statement),
        ARRAY['PT429', 's', 't', 'c', 'd', 'n', 'a|b %s 100%25 ü', E'two\nlines', 'wait', '1', '1'], refusing::text);
    EXECUTE format('DROP TRIGGER refuse ON %s', refusing);
END $$;

CREATE TABLE shows (id int PRIMARY KEY, sold int NOT NULL DEFAULT 0 CONSTRAINT sold_out CHECK (sold <= 1));
CREATE TABLE tickets (show_id int REFERENCES shows);
CREATE INDEX ON tickets (show_id);
INSERT INTO shows VALUES (1);
SELECT community_core.create_rollup('shows', 'sold', 'count(*)', 'tickets');
SELECT test.equal((error_of('INSERT INTO tickets VALUES (1), (1)'))[1:6], '{23514,public,shows,"","",sold_out}');
SELECT arrives_whole('INSERT INTO tickets VALUES (1)', 'shows');

-- The error passes two engines.
SELECT community_core.audit_changes('shows');
SELECT arrives_whole('INSERT INTO tickets VALUES (1)', 'audit_log');
-- A log without code of the application is written without SQL.
ALTER TABLE audit_log ADD CONSTRAINT closed CHECK (false) NOT VALID;
SELECT test.equal((error_of('INSERT INTO shows VALUES (2)'))[1:6], '{23514,public,audit_log,"","",closed}');
ALTER TABLE audit_log DROP CONSTRAINT closed;

CREATE TABLE choices (chooser int NOT NULL, target int NOT NULL, yes boolean NOT NULL, PRIMARY KEY (chooser, target));
CREATE TABLE matches (a int NOT NULL, b int NOT NULL, PRIMARY KEY (a, b), CHECK (a < b));
SELECT community_core.create_mutual_choice('choices', '{}', 'chooser', 'target', 'yes', 'matches');
SELECT arrives_whole('INSERT INTO choices VALUES (1, 2, true), (2, 1, true)', 'matches');

-- The session goes on, and failures leave no plans behind.
CREATE VIEW plans AS SELECT count(*) FROM pg_backend_memory_contexts WHERE name = 'CachedPlanSource';
SELECT count(error_of('INSERT INTO tickets VALUES (1), (1)')) FROM generate_series(1, 10);
SELECT count AS before FROM plans \gset
SELECT count(error_of('INSERT INTO tickets VALUES (1), (1)')) FROM generate_series(1, 30);
SELECT test.holds(count < :before + 10) FROM plans;
INSERT INTO tickets VALUES (1);
SELECT test.equal(sold, 1) FROM shows;
