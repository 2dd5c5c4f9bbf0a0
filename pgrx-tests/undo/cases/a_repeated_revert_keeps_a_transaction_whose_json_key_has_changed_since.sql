-- modules: none
-- The first call reverts the older transaction's key y. That must not make the newer one, which changed x, look reverted.
\ir ../reverting.sql
SET client_min_messages = error;
CREATE TABLE boards (id int PRIMARY KEY, doc jsonb DEFAULT '{"x": 0, "y": 0}');
CREATE TABLE topics (id int PRIMARY KEY, title text DEFAULT 'old');
INSERT INTO boards VALUES (1);
INSERT INTO topics VALUES (1);
SELECT audit_tables();

SELECT set_config('community_core.audit_context', nextval('requests')::text, false);
UPDATE boards SET doc = doc || '{"y": 1}';
BEGIN;
UPDATE boards SET doc = doc || '{"x": 2}';
UPDATE topics SET title = 'new';
COMMIT;
RESET community_core.audit_context;
CALL later('7', $$UPDATE boards SET doc = doc || '{"x": 3}'$$);

SELECT test.equal(lines(revert('boards', '{partial}')),
                  'boards 1 {doc} changed since by 7; boards 1 {doc} reverted; topics 1 {title} stays with transaction by 7');
SELECT test.fails(revert('boards', '{partial}'), '55000', 'none of');
SELECT test.equal(title, 'new'), test.equal(doc, '{"x": 3, "y": 0}') FROM topics, boards;

-- The older transaction's number may be back by chance, which still needs a confirmation.
CALL later('7', 'INSERT INTO boards VALUES (2), (3)');
SELECT set_config('community_core.audit_context', nextval('requests')::text, false);
UPDATE boards SET doc = doc || '{"y": 1}' WHERE id > 1;
UPDATE boards SET doc = doc || '{"x": 2}' WHERE id > 1;
RESET community_core.audit_context;
CALL later('7', $$UPDATE boards SET doc = doc || '{"y": 0}' WHERE id = 2$$);
SELECT test.fails(revert('boards', '{partial}'), '55000', 'inexact');

-- So does the newer transaction's number, if the older one had removed its key.
SELECT set_config('community_core.audit_context', nextval('requests')::text, false);
UPDATE boards SET doc = doc - 'y' WHERE id = 1;
BEGIN;
UPDATE boards SET doc = doc || '{"y": 2}' WHERE id = 1;
UPDATE topics SET title = 'newer';
COMMIT;
RESET community_core.audit_context;
CALL later('7', $$UPDATE boards SET doc = doc || '{"y": 0, "z": 1}' WHERE id = 1$$);
SELECT test.fails(revert('boards', '{partial}'), '55000', 'inexact');
