-- modules: none
-- A script closes all repairs. Some are then changed, and end up as the script left them.
\ir ../reverting.sql
CREATE TABLE repairs (id int PRIMARY KEY, status text DEFAULT 'open', note text, details jsonb DEFAULT '{"bay": 1, "tool": 1}');
INSERT INTO repairs SELECT generate_series(1, 7);
SELECT audit_tables();
CALL mistake('0', $$UPDATE repairs SET status = 'closed', details = details || '{"bay": 2}'; INSERT INTO repairs VALUES (8), (9)$$);
CREATE VIEW asked AS SELECT coalesce(array_agg(key ORDER BY key), '{}') AS keys
FROM revert_changes('repairs', context => currval('requests')::text, dry_run => true) WHERE confirm_with = 'inexact public.repairs' AND later_entry IS NOT NULL;

-- These changes leave nothing to ask: another column, another key, a value that was never committed, and reverted changes.
UPDATE repairs SET note = 'called', details = details || '{"tool": 2}' WHERE id = 5;
UPDATE repairs SET details = details || '{"tool": 1}' WHERE id = 5;
CALL later('1', $$UPDATE repairs SET status = 'started' WHERE id = 6; UPDATE repairs SET status = 'closed' WHERE id = 6$$);
SET community_core.audit_context = 'second mistake';
UPDATE repairs SET status = 'started' WHERE id = 7;
UPDATE repairs SET status = 'closed' WHERE id = 7;
DELETE FROM repairs WHERE id = 9;
RESET community_core.audit_context;
SELECT revert_changes('repairs', context => 'second mistake');
SELECT test.equal((TABLE asked), '{}');

UPDATE repairs SET status = 'started' WHERE id IN (1, 8);
UPDATE repairs SET status = CASE id WHEN 1 THEN 'closed' ELSE 'open' END WHERE id IN (1, 8);
DELETE FROM repairs WHERE id = 2;
INSERT INTO repairs VALUES (2, 'closed', 'another repair', '{"bay": 2, "tool": 1}');
CALL later('1', $$DELETE FROM repairs WHERE id = 3; INSERT INTO repairs VALUES (3, 'closed', NULL, '{"bay": 2, "tool": 1}')$$);
UPDATE repairs SET details = '{"bay": 3, "tool": 1}' WHERE id = 4;
UPDATE repairs SET details = '{"bay": 2, "tool": 2}' WHERE id = 4;
SELECT test.equal((TABLE asked), '{1, 2, 3, 4, 8}');
SELECT test.holds(detail ~ 'in 5 of the rows of public.repairs, such as: 1, 2, 3, 4, 8', detail) FROM refusal(revert('repairs', '{partial}'));

-- A deleted row is entered again by hand, and then deleted on purpose.
CALL mistake('0', 'DELETE FROM repairs WHERE id = 5');
INSERT INTO repairs VALUES (5);
DELETE FROM repairs WHERE id = 5;
SELECT test.equal((TABLE asked), '{5}');

-- A revert that was itself reverted can be repeated.
CALL mistake('0', $$UPDATE repairs SET note = 'wrong' WHERE id = 9$$);
SELECT lines(revert('repairs'));
SELECT revert_changes('repairs', context => 'undo of context ' || currval('requests'));
SELECT test.equal(lines(revert('repairs')), 'repairs 9 {note} reverted');

-- An undo is also recognized under the application's own context, but an edit in its transaction still counts.
CALL mistake('0', $$UPDATE repairs SET note = 'wrong' WHERE id IN (6, 7)$$);
UPDATE repairs SET note = 'other' WHERE id = 6;
SELECT entry AS second FROM audit_feed('repairs', page_size => 1) \gset
UPDATE repairs SET note = 'other' WHERE id = 7;
CALL later('1', format($$SELECT undo_transaction('repairs', %L); UPDATE repairs SET note = 'wrong' WHERE id = 7$$, :'second'));
SELECT test.equal(array_agg(context), '{later, later}') FROM audit_feed('repairs', page_size => 2);
SELECT test.equal((TABLE asked), '{7}');
