-- modules: none
-- Two cursors read 450 rows from audit_table_at, one in the select list and one in FROM. Each
-- fetches its first row in a savepoint that is then rolled back.
CREATE TABLE shops (id integer PRIMARY KEY);
SELECT community_core.audit_changes('shops');
INSERT INTO shops SELECT generate_series(1, 450);
BEGIN;
DECLARE in_list CURSOR FOR SELECT community_core.audit_table_at('shops', now());
DECLARE in_from CURSOR FOR SELECT * FROM community_core.audit_table_at('shops', now());
SAVEPOINT first_row;
FETCH in_list;
FETCH in_from;
ROLLBACK TO first_row;
FETCH ALL in_from;
SELECT test.equal(:ROW_COUNT, 449, 'remaining rows fetched');
SELECT test.fails('MOVE ALL in_list', '24000', 'in FROM');
COMMIT;
