-- modules: none
-- Columns are added to audited tables that have rows, and some rows get values in them. An undo is
-- then tried for the earlier INSERTs, and for a migration that moved values to a new column.
SET search_path = public, community_core;
CREATE TABLE posts (id int PRIMARY KEY, body text);
SELECT audit_changes('posts');
INSERT INTO posts VALUES (1, 'edited');
INSERT INTO posts VALUES (2, 'untouched');
ALTER TABLE posts ADD notes text, ADD seen_at timestamptz DEFAULT now(), ADD rank numeric DEFAULT 1.50;
UPDATE posts SET notes = 'later work' WHERE id = 1;
SELECT test.fails($$SELECT undo_transaction('posts', '1')$$, '55000', 'inexact public.posts');
SELECT test.equal(confirm_with, 'inexact public.posts') FROM revert_changes('posts', '1', dry_run => true);
BEGIN;
SELECT test.equal(outcome, 'reverted') FROM revert_changes('posts', '1', confirm => '{inexact public.posts}');
ROLLBACK;
BEGIN;
UPDATE posts SET body = 'edited again' WHERE id = 1;
SELECT test.fails($$SELECT undo_transaction('posts', '1')$$, '55000', '"body" has changed since');
ROLLBACK;
SELECT test.equal(string_agg(operation, ' '), 'DELETE') FROM undo_transaction('posts', '2');

BEGIN;
ALTER TABLE posts ADD content text;
UPDATE posts SET content = body;
ALTER TABLE posts DROP body;
COMMIT;
SELECT test.fails($$SELECT undo_transaction('posts', max(id)::text) FROM audit_log$$, '55000', 'also dropped .* "body"');

CREATE TABLE events (id int PRIMARY KEY) PARTITION BY LIST (id);
CREATE TABLE other_events PARTITION OF events DEFAULT;
SELECT audit_changes('events');
INSERT INTO events VALUES (1);
SELECT format($$SELECT undo_transaction('events', '%s')$$, max(id)) AS undo FROM audit_log \gset
ALTER TABLE events ADD details json DEFAULT '{}';
UPDATE events SET details = '["later work"]';
SELECT test.fails(:'undo', '55000', 'inexact public.events');

-- The log has no initial value of the first column, and the second is computed.
CREATE TABLE cards (id int PRIMARY KEY);
SELECT audit_changes('cards');
INSERT INTO cards VALUES (1);
SELECT format($$SELECT undo_transaction('cards', '%s')$$, max(id)) AS undo FROM audit_log \gset
ALTER TABLE cards ADD place float8 DEFAULT random(), ADD words tsvector;
UPDATE cards SET words = 'card';
BEGIN;
UPDATE cards SET place = 2;
SELECT test.fails(:'undo', '55000', 'inexact public.cards');
ROLLBACK;
:undo;
SELECT test.equal(count(*), 0, 'cards') FROM cards;
