-- modules: none
-- A report fills temporary tables in a read-only transaction, which may not use the spare sequence.
CREATE TEMP TABLE totals (id int PRIMARY KEY, lines int NOT NULL DEFAULT 0);
CREATE TEMP TABLE lines (total_id int PRIMARY KEY REFERENCES totals);
CREATE TRIGGER skip BEFORE UPDATE ON totals FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
SELECT community_core.create_rollup('totals', 'lines', 'count(*)', 'lines');
INSERT INTO totals VALUES (1);
BEGIN READ ONLY;
INSERT INTO lines VALUES (1);
COMMIT;
SELECT test.equal(lines, 1, 'the counter') FROM totals;
