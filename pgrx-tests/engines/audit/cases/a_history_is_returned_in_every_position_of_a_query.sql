-- modules: none
-- A row of notes has 21 versions, which exceed work_mem. audit_history is called in a select list,
-- in FROM, in subqueries and through a scrollable cursor.
SET search_path = public, community_core;
CREATE TABLE notes (id int PRIMARY KEY, body text);
SELECT audit_tables();
INSERT INTO notes VALUES (1, 'first'), (2, 'other');
SELECT format('UPDATE notes SET body = repeat(%L, 5000) WHERE id = 1', n) FROM generate_series(1, 20) AS n \gexec
-- The result does not fit into memory.
SET work_mem = '64kB';
SELECT test.equal(ARRAY(SELECT audit_history('notes', '1')::text), ARRAY(SELECT h::text FROM audit_history('notes', '1') h));
SELECT test.equal((SELECT (audit_history('notes', '1')).operation LIMIT 1), 'INSERT');
SELECT test.equal(array_agg((SELECT max(ordinality) FROM audit_history('notes', n::text) WITH ORDINALITY) ORDER BY n), '{21,1,NULL}', 'versions of rows 1 to 3')
FROM generate_series(1, 3) AS n;
BEGIN;
DECLARE history SCROLL CURSOR FOR SELECT new_data ->> 'body' AS body FROM audit_history('notes', '1');
MOVE LAST IN history;
FETCH RELATIVE -20 FROM history \gset
COMMIT;
SELECT test.equal(:'body', 'first');
