-- modules: none
-- slow
-- Deleted users return by each kind of undo, by an undo that is rolled back, and by a plain INSERT.
\ir ../delay.sql
CREATE TABLE shelves (id int PRIMARY KEY);
CREATE TABLE books (id int PRIMARY KEY, shelf_id int REFERENCES shelves ON DELETE SET NULL, user_id int REFERENCES users ON DELETE SET NULL);
SELECT audit_changes(name, erasable => true) FROM unnest('{shelves,books}'::regclass[]) AS name;
SELECT declare_rows('books', 'user_id', 'own');
SELECT test.join(id::int, name) FROM unnest('{ada,bob,cy,dora,eve}'::text[]) WITH ORDINALITY AS people (name, id);
INSERT INTO shelves VALUES (1);
INSERT INTO books VALUES (1, 1, NULL), (2, NULL, 4);
SELECT 'DELETE FROM books WHERE id = ' || id FROM books \gexec
DELETE FROM shelves;
SELECT 'DELETE FROM users WHERE id = ' || id FROM users \gexec

-- A row may lose its key to a deleted shelf, but not the key by which the erasure will find it.
SELECT revert_changes('books', entry => entry, confirm => '{partial, set null books.shelf_id}') FROM audit_feed('books') WHERE key = '1' AND operation = 'DELETE';
SELECT test.fails(format($$SELECT revert_changes('books', entry => %L, confirm => '{partial, set null books.user_id}')$$, entry), '55000', 'none of the remaining changes')
FROM audit_feed('books') WHERE key = '2' AND operation = 'DELETE';
SELECT test.equal(array_agg(id), '{1}') FROM books;

-- The application's role needs no privilege on community_state.
SELECT 'clerk_' || pg_backend_pid() AS clerk, test.deletion(1) AS entry \gset
CREATE ROLE :clerk;
GRANT ALL ON users, diaries, pages TO :clerk;
GRANT SELECT ON audit_log TO :clerk;
SET ROLE :clerk;
SELECT revert_changes('users', entry => :'entry');
RESET ROLE;
DROP OWNED BY :clerk;
DROP ROLE :clerk;

SELECT undo_transaction('users', test.deletion(2));
SELECT restore_row('users', '3', entry => min(entry::bigint)::text) FROM audit_feed('users') WHERE key = '3';
BEGIN;
SAVEPOINT trial;
SELECT undo_transaction('users', test.deletion(4));
ROLLBACK TO trial;
COMMIT;
SELECT test.join(5, 'newcomer');
SELECT test.equal(test.waiting(), 2, 'waiting people');

\set dump `mktemp`
\setenv DUMP :dump
\! pg_dump -a -t 'community_state.*erasure' -f "$DUMP"
DELETE FROM community_state.erasure;
\! psql -qX -o /dev/null -f "$DUMP"; rm "$DUMP"

SELECT test.let_days_pass(7);
CALL maintain();
SELECT test.equal(texts, 'ada bob cy newcomer'), test.equal(test.waiting(), NULL) FROM test.logged;
SELECT test.equal(count(*), 3, 'entries of the newcomer') FROM audit_log WHERE new_data ->> 'body' = 'newcomer';
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();
