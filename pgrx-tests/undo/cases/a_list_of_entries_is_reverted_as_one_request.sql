-- modules: none
-- Loops in a console write one transaction for each row, without a context.
\ir ../reverting.sql
CREATE TABLE chores (id int PRIMARY KEY, priority int);
CREATE TABLE lists (id int PRIMARY KEY, last_id int REFERENCES chores);
INSERT INTO chores VALUES (1, 0), (2, 0);
INSERT INTO lists VALUES (1, NULL);
SELECT audit_tables();
CREATE FUNCTION revert_list(list text, confirm text[] DEFAULT '{}') RETURNS text LANGUAGE sql
RETURN format($$SELECT * FROM community_core.revert_changes('chores', %L, confirm => %L)$$, list, confirm);

-- An editor chooses the value that a chore had in the middle of the loop. Separate calls would overwrite it.
SELECT format('UPDATE chores SET priority = priority + 1 WHERE id = %s', 1 + n % 2) FROM generate_series(0, 3) n \gexec
CALL later('31', 'UPDATE chores SET priority = 1 WHERE id = 2');
SELECT test.fails(revert_list(list), '22023', pattern)
FROM (VALUES ('{}', 'is empty'), ('{1,NULL}', 'NULL'), ('{1,2', 'malformed'), ('{1,x}', 'no entry "x"'), ('{1,99}', 'no entry "99"')) bad (list, pattern);
SELECT test.fails($$SELECT undo_transaction('chores', '{1,2}')$$, '22023');
SELECT test.equal(lines(revert_list('{3, 1, 4, 02, 1}', '{partial}')),
    'chores 1 {priority} reverted; chores 1 {priority} reverted; chores 2 {priority} changed since by 31; chores 2 {priority} changed since by 31');
SELECT test.equal(array_agg(priority ORDER BY id), '{0, 1}') FROM chores;
SELECT test.equal(context, 'undo of entries 1 to 4') FROM audit_feed('chores', page_size => 1);

-- Any entry stands for its transaction, and the list passes a reference to one of its rows that was deleted since.
SELECT format('BEGIN', n), format('INSERT INTO chores VALUES (%s)', n), format('UPDATE lists SET last_id = %s', n), 'COMMIT' FROM generate_series(3, 5) n \gexec
DELETE FROM chores WHERE id = 4;
SELECT lines(replace(revert_list(array_agg(entry)::text), '{}', '{inexact public.chores}')) FROM audit_feed('lists');
SELECT test.equal(count(*), 2, 'chores'), test.equal((SELECT last_id FROM lists), NULL) FROM chores;

-- A list can be longer than other arguments.
UPDATE chores SET priority = 7;
SELECT test.equal(lines(revert_list(array_fill(entry, '{40000}')::text)), 'chores 1 {priority} reverted; chores 2 {priority} reverted')
FROM audit_feed('chores', page_size => 1);
