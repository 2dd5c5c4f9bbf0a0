-- modules: none
CREATE FUNCTION refusal(statement text, OUT state text, OUT name text, OUT detail text) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE statement;
EXCEPTION WHEN OTHERS THEN
    GET STACKED DIAGNOSTICS state = RETURNED_SQLSTATE, name = CONSTRAINT_NAME, detail = PG_EXCEPTION_DETAIL;
END $$;
CREATE FUNCTION hidden(state text, name text) RETURNS text
RETURN ROW(state, name, 'The failing row is shown only in the server''s log.')::text;
CREATE TABLE halls (id int PRIMARY KEY, api_key text, sold int DEFAULT 0 CONSTRAINT hall_full CHECK (sold <= 2)) PARTITION BY LIST (id);
CREATE TABLE all_halls PARTITION OF halls DEFAULT;
CREATE TABLE shows (id int PRIMARY KEY, hall_id int REFERENCES halls, door text, sold int DEFAULT 0 CONSTRAINT sold_out CHECK (sold <= 3));
CREATE UNIQUE INDEX one_door ON shows (door) WHERE sold > 0;
CREATE TABLE tickets (show_id int REFERENCES shows);
CREATE INDEX ON tickets (show_id);
CREATE INDEX ON shows (hall_id);
INSERT INTO halls VALUES (1, 'chestnut');
INSERT INTO shows VALUES (1, 1, 'walnut'), (2, 1, 'walnut');
SELECT community_core.create_rollup('shows', 'sold', 'count(*)', 'tickets'), community_core.create_rollup('halls', 'sold', 'sum(sold)', 'shows');
CREATE VIEW show_is_full AS SELECT * FROM refusal('INSERT INTO tickets VALUES (1), (1), (1), (1)');
CREATE VIEW hall_is_full AS SELECT * FROM refusal('INSERT INTO tickets VALUES (1), (1), (1)');
GRANT ALL ON tickets, show_is_full, hall_is_full TO anon, authenticated;
GRANT SELECT ON shows, halls TO authenticated;
GRANT SELECT (id, sold) ON shows TO anon;

SET ROLE anon;
SELECT test.equal(r::text, hidden('23514', 'sold_out')) FROM show_is_full r;
SELECT test.equal(r::text, hidden('23514', 'hall_full'), 'two levels up') FROM hall_is_full r;
SELECT test.equal(refusal('INSERT INTO tickets VALUES (1), (2)')::text, hidden('23505', 'one_door'));
SET ROLE authenticated;
SELECT test.holds(detail ~ 'walnut', 'a reader keeps the detail') FROM show_is_full;
SELECT test.holds(detail ~ 'chestnut', 'also that of a partition') FROM hall_is_full;
RESET ROLE;
ALTER TABLE shows ENABLE ROW LEVEL SECURITY;
SELECT test.holds(detail ~ 'walnut') FROM show_is_full;
SET ROLE authenticated;
SELECT test.equal(r::text, hidden('23514', 'sold_out'), 'row security hides it') FROM show_is_full r;
RESET ROLE;

SELECT community_core.create_rollup('shows', 'sold', 'count(*)', 'tickets', at_commit => true);
\set told `psql -XqAt -c "SET ROLE anon; INSERT INTO tickets VALUES (1), (1), (1), (1)" 2>&1`
SELECT test.holds(:'told' ~ 'sold_out' AND :'told' !~ 'walnut', :'told');

-- An entry holds columns that the writer cannot read.
CREATE TABLE notes (id int PRIMARY KEY, remark text DEFAULT 'hazelnut');
GRANT INSERT (id) ON notes TO anon;
SELECT community_core.audit_changes('notes');
ALTER TABLE audit_log ADD CONSTRAINT closed CHECK (false) NOT VALID;
SET ROLE anon;
SELECT test.equal(refusal('INSERT INTO notes VALUES (1)')::text, hidden('23514', 'closed'));
SELECT test.equal(refusal('INSERT INTO notes VALUES (1), (2)')::text, hidden('23514', 'closed'));
RESET ROLE;

CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql
AS $$ BEGIN RAISE check_violation USING DETAIL = 'Come back tomorrow.', SCHEMA = 'public', TABLE = 'audit_log'; END $$;
CREATE TRIGGER refuse BEFORE INSERT ON audit_log FOR EACH ROW EXECUTE FUNCTION refuse();
SET ROLE anon;
SELECT test.equal(detail, 'Come back tomorrow.', 'the own detail of the application stays') FROM refusal('INSERT INTO notes VALUES (1)');
