-- modules: none
-- slow
-- Reverts random requests on boards whose topics use up all their seats at the end of each transaction.
\set key board_id
\set definition 'int NOT NULL REFERENCES boards ON DELETE CASCADE, weight int DEFAULT 2'
\ir ../revert_model.sql
ALTER TABLE boards ADD total int NOT NULL DEFAULT 0, ADD seats int DEFAULT 99, ADD CHECK (total <= seats);
CREATE INDEX ON topics (board_id);
SELECT create_rollup('boards', 'total', 'sum(weight)', 'topics');
CREATE OR REPLACE PROCEDURE before_steps() LANGUAGE sql AS 'UPDATE boards SET seats = 99';
CREATE OR REPLACE PROCEDURE after_steps() LANGUAGE sql AS 'UPDATE boards SET seats = total';
CALL audit();
SELECT setseed(0.14);
SET ROLE authenticated;
CALL play(test.short_or_long(20, 400));
RESET ROLE;
SELECT test.equal(count(*), 0, 'wrong sums') FROM verify_counters('boards');
CALL play_until('{reverted, changed since}');
