-- modules: none
-- A script closes all repairs. Some are then changed, and end up as the script left them.
\ir ../reverting.sql
CREATE TABLE repairs (id int PRIMARY KEY, status text DEFAULT 'open', note text, details jsonb DEFAULT '{"bay": 1, "tool": 1}');
INSERT INTO repairs SELECT generate_series(1, 7);
SELECT audit_tables();
CALL mistake('0', $$UPDATE repairs SET status = 'closed', details = details || '{"bay": 2}'; INSERT INTO repairs VALUES (8), (9)$$);
SELECT revert('repairs', dry_run => true) AS preview \gset

-- These changes leave nothing to warn about: another column, another key, a value that was never committed, and a reverted change.
UPDATE repairs SET note = 'called', details = details || '{"tool": 2}' WHERE id = 5;
UPDATE repairs SET details = details || '{"tool": 1}' WHERE id = 5;
CALL later('1', $$UPDATE repairs SET status = 'started' WHERE id = 6; UPDATE repairs SET status = 'closed' WHERE id = 6$$);
SET community_core.audit_context = 'second mistake';
UPDATE repairs SET status = 'started' WHERE id = 7;
RESET community_core.audit_context;
SELECT revert_changes('repairs', context => 'second mistake');
\set said `psql -XAtq -c :'preview' 2>&1`
SELECT test.holds(:'said' ~ 'reverted' AND :'said' !~ 'WARNING', :'said');

UPDATE repairs SET status = 'started' WHERE id IN (1, 8);
UPDATE repairs SET status = CASE id WHEN 1 THEN 'closed' ELSE 'open' END WHERE id IN (1, 8);
DELETE FROM repairs WHERE id = 2;
INSERT INTO repairs VALUES (2, 'closed', 'another repair', '{"bay": 2, "tool": 1}');
CALL later('1', $$DELETE FROM repairs WHERE id = 3; INSERT INTO repairs VALUES (3, 'closed', NULL, '{"bay": 2, "tool": 1}')$$);
UPDATE repairs SET details = '{"bay": 3, "tool": 1}' WHERE id = 4;
UPDATE repairs SET details = '{"bay": 2, "tool": 2}' WHERE id = 4;
\set said `psql -XAtq -c :'preview' 2>&1`
SELECT test.holds(:'said' ~ '^WARNING: [^\n]*in 5 of the rows of public.repairs, such as: 1, 2, 3, 4, 8\n' AND :'said' !~ 'since', :'said');

-- undo_changes also overwrites a value that was put back in between.
CALL mistake('0', $$UPDATE repairs SET note = 'wrong' WHERE id = 9$$);
SELECT undo() AS undo \gset
UPDATE repairs SET note = NULL WHERE id = 9;
UPDATE repairs SET note = 'wrong' WHERE id = 9;
\set said `psql -XAtq -c :'undo' 2>&1`
SELECT test.holds(:'said' ~ '^WARNING: [^\n]*same result[^\n]*: 9\n', :'said');

-- A deleted row is entered again by hand, and then deleted on purpose.
CALL mistake('0', 'DELETE FROM repairs WHERE id = 5');
SELECT revert('repairs') AS revert \gset
INSERT INTO repairs VALUES (5);
DELETE FROM repairs WHERE id = 5;
\set said `psql -XAtq -c :'revert' 2>&1`
SELECT test.holds(:'said' ~ '^WARNING: [^\n]*same result[^\n]*: 5\n', :'said');
