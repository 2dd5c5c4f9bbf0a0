-- modules: none
-- Entry 1 of the log is about row 2 of notes, and entry 2 is about row 1. undo_transaction is
-- called with each number, which the caller may have meant as a row id.
CREATE TABLE notes (id int PRIMARY KEY, body text);
INSERT INTO notes VALUES (1, 'a'), (2, 'b');
SELECT community_core.audit_tables('{notes}');
UPDATE notes SET body = 'right' WHERE id = 2;
UPDATE notes SET body = 'wrong' WHERE id = 1;
\set said `psql -qXAt -c BEGIN -c "SELECT community_core.undo_transaction('notes', '1')" -c ROLLBACK 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*"entry".*not about the row of .* with key 1', :'said');
\set said `psql -qXAt -c "SELECT community_core.undo_transaction('notes', '2')" 2>&1`
SELECT test.equal(:'said', '(public.notes,1,UPDATE)');
