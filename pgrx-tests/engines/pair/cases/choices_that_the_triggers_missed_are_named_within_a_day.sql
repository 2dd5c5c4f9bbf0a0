-- modules: none
-- slow
-- Choices are inserted and withdrawn in replica mode, which bypasses the triggers. The daily check
-- runs, and each of the two fixes in its hint is tried.
\ir ../../../support/hints.sql
CREATE TABLE choices (event int NOT NULL, chooser int NOT NULL, target int NOT NULL, choice boolean NOT NULL, UNIQUE (event, chooser, target));
CREATE TABLE contacts (event int NOT NULL, a int NOT NULL, b int NOT NULL, UNIQUE (event, a, b), CHECK (a < b));
SELECT community_core.create_mutual_choice('choices', '{event}', 'chooser', 'target', 'choice', 'contacts');
CREATE VIEW missing AS SELECT value, detail, hint FROM community_core.status() WHERE check_name = 'match_missing';
-- One match has ended, and one yes waits.
INSERT INTO choices VALUES (1, 1, 2, true), (1, 2, 1, true), (1, 9, 8, true);
DELETE FROM contacts;
CALL community_core.maintain();
SELECT test.equal(count(*), 0, 'warnings before the bypass') FROM missing;
SELECT test.equal(count(*), 0, 'no check is due') FROM community_core.maintenance_tasks() AS task WHERE task ~ 'run_maintenance_task';

SET session_replication_role = replica;
INSERT INTO choices VALUES (1, 3, 4, true), (1, 4, 3, true), (1, 5, 6, true), (1, 6, 5, true);
INSERT INTO contacts VALUES (1, 5, 6);
RESET session_replication_role;
CALL test.let_a_day_pass();
CALL community_core.maintain();
SELECT test.equal(sum(value), 1, 'missing matches') FROM missing;
SELECT hint FROM missing \gexec
SELECT test.equal(array_agg(a), '{5}', 'no match is made unasked') FROM contacts;
SELECT test.offered(hint, 1) FROM missing \gexec
SELECT test.equal(array_agg(a ORDER BY a), '{3, 5}', 'first id of each match after the first fix') FROM contacts;
SELECT test.equal(count(*), 0, 'warnings after the first fix') FROM missing;

SET session_replication_role = replica;
INSERT INTO choices VALUES (2, 3, 4, true), (2, 4, 3, true);
UPDATE choices SET choice = false WHERE chooser = 9;
RESET session_replication_role;
SELECT test.holds(community_core.run_maintenance_task('match_missing public.choices'));
SELECT test.holds(bool_and(value = 2 AND detail ~ 'taken back'), 'the missed match and the withdrawal are reported') FROM missing;
SELECT test.offered(hint, 2) FROM missing \gexec
INSERT INTO choices VALUES (1, 8, 9, true);
CALL community_core.maintain();
SELECT test.equal(array_agg(a ORDER BY a), '{3, 5}', 'first id of each match after the second fix') FROM contacts;
SELECT test.equal(count(*), 0, 'warnings after the second fix') FROM missing;
