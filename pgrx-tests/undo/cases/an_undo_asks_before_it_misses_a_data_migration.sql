-- modules: none
-- slow
-- Private albums are deleted or made public by mistake. A migration then replaces is_private by visibility.
\ir ../reverting.sql
CREATE TABLE albums (id int PRIMARY KEY, title text, is_private boolean, unused text);
INSERT INTO albums SELECT generate_series(1, 4), 'Family', true;
SELECT audit_tables();
CALL mistake('0', 'DELETE FROM albums WHERE id = 1', 'UPDATE albums SET is_private = false WHERE id = 2');
SELECT revert('albums') AS both \gset
CALL mistake('0', 'UPDATE albums SET is_private = false WHERE id = 3');
SELECT revert('albums') AS flag \gset
CALL mistake('0', $$UPDATE albums SET title = 'Test' WHERE id = 4$$);
SELECT revert('albums') AS title \gset
ALTER TABLE albums ADD visibility text NOT NULL DEFAULT 'public', ADD updated_at timestamptz DEFAULT now();
UPDATE albums SET visibility = 'private' WHERE is_private;
ALTER TABLE albums DROP is_private, DROP unused;

SELECT test.equal(offer, '{inexact public.albums}'),
       test.holds(detail ~ '"is_private" of public.albums was dropped.*"visibility" of public.albums was added' AND detail !~ 'unused|updated_at', detail)
FROM refusal(:'both');
SELECT test.fails(replace(:'both', '{}', '{partial}'), '55000', 'inexact public.albums');

-- The log has nothing to write for the flag alone.
SELECT test.equal(lines(replace(:'flag', $$'f'$$, $$'t'$$)), 'albums 3 {is_private} inexact'), test.fails(:'flag', '55000', 'inexact');

-- The log cannot show from which columns visibility was filled, so any undone UPDATE may outdate it.
SELECT test.holds(detail ~ '^inexact public.albums: column "visibility"[^\n]*$', detail) FROM refusal(:'title');
SELECT test.equal(lines(replace(:'title', '{}', '{inexact public.albums}')), 'albums 4 {title} reverted');

CREATE TEMP TABLE restores AS SELECT format('SELECT restore_row(%L, %L, %L, %%L, true)', 'albums', record_id, min(id)) AS call
FROM public_audit.audit_log WHERE record_id IN ('1', '3') GROUP BY record_id;
SELECT test.fails(format(call, '{}'), '55000', 'column "visibility" should have') FROM restores;
BEGIN;
SELECT format(call, '{"visibility": "private"}') FROM restores \gexec
SELECT test.equal(count(*), 2, 'private albums') FROM albums WHERE id IN (1, 3) AND visibility = 'private';
ROLLBACK;

SELECT test.equal(lines(replace(:'both', '{}', '{inexact public.albums}')), 'albums 1 reverted; albums 2 {is_private} inexact');

-- A column that only its default has filled, is no backfill. A signed-in user's UPDATE counts only for a restored row.
CALL mistake('0', $$UPDATE albums SET title = 'Test' WHERE id = 3$$);
SELECT revert('albums') AS title \gset
CALL mistake('0', 'DELETE FROM albums WHERE id = 4');
ALTER TABLE albums ADD colour text DEFAULT 'grey';
SELECT test.equal(array_agg(confirm_with), '{NULL}') FROM revert_changes('albums', context => currval('requests')::text, dry_run => true);
CALL later('31', $$UPDATE albums SET colour = 'red'$$);
SELECT test.holds(detail ~ '^inexact public.albums: column "colour"', detail) FROM refusal(revert('albums'));
SELECT test.equal(lines(:'title'), 'albums 3 {title} reverted');

-- The source of a backfill still exists.
CREATE TABLE notes (id int PRIMARY KEY, is_private boolean);
INSERT INTO notes VALUES (1, true), (2, true);
SELECT audit_tables();
CALL mistake('0', 'UPDATE notes SET is_private = false WHERE id = 1');
ALTER TABLE notes ADD visibility text DEFAULT 'public';
SELECT test.equal(array_agg(confirm_with), '{NULL}') FROM revert_changes('notes', context => currval('requests')::text, dry_run => true);
UPDATE notes SET visibility = 'private' WHERE is_private;
SELECT test.equal(offer, '{inexact public.notes}') FROM refusal(revert('notes'));
SELECT format('SELECT restore_row(%L, %L, %L, %%L, true)', 'notes', '1', entry) AS restore FROM audit_history('notes', '1') \gset
SELECT test.fails(format(:'restore', '{}'), '55000', 'column "visibility" should have');
SELECT format(:'restore', '{"visibility": "private"}') \gexec
SELECT test.equal(notes::text, '(1,t,private)') FROM notes WHERE id = 1;

-- A foreign key is created again, and then gets another parent table.
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE members (id int PRIMARY KEY);
CREATE TABLE tasks (id int PRIMARY KEY, owner int CONSTRAINT owned REFERENCES users);
INSERT INTO users VALUES (1), (2);
INSERT INTO members VALUES (1), (2);
INSERT INTO tasks VALUES (1, 1), (2, 2);
SELECT audit_tables();
CALL mistake('0', 'DELETE FROM tasks WHERE id = 1');
ALTER TABLE tasks DROP CONSTRAINT owned, ADD CONSTRAINT owned FOREIGN KEY (owner) REFERENCES users ON DELETE CASCADE;
SELECT test.equal(array_agg(confirm_with), '{NULL}') FROM revert_changes('tasks', context => currval('requests')::text, dry_run => true);
ALTER TABLE tasks DROP CONSTRAINT owned, ADD CONSTRAINT owned FOREIGN KEY (owner) REFERENCES members;
UPDATE tasks SET owner = 3 - owner;
SELECT test.holds(offer = '{inexact public.tasks}' AND detail ~ 'to public.members was created after', detail) FROM refusal(revert('tasks'));
SELECT test.fails(format($$SELECT restore_row('tasks', '1', %L)$$, entry), '55000', 'column "owner" should have') FROM audit_history('tasks', '1');
