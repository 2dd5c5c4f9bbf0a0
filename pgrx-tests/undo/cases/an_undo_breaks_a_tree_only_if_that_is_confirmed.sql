-- modules: none
-- slow
-- Nodes of nested sets and of materialized paths are restored after their trees have changed.
\ir ../offers.sql
CREATE TABLE "Pages" (id int PRIMARY KEY, parent_id int, lft int, rgt int, level int);
CREATE TABLE folders (id int PRIMARY KEY, path text, depth int, numchild int, name text);
SELECT audit_tables();

INSERT INTO folders VALUES (1, '01', 1, 1), (2, '0101', 2, 0);
CALL mistake('job', 'DELETE FROM folders WHERE id = 2', 'UPDATE folders SET numchild = 0');
INSERT INTO folders VALUES (3, '02', 1, 0);
BEGIN;
SELECT test.equal(state, NULL, 'only the state after the whole call counts') FROM refusal(undo());
ROLLBACK;
UPDATE folders SET path = '03' WHERE id = 1;
SELECT test.equal(offer, '{tree public.folders}') FROM refusal(undo());
SELECT entry FROM audit_feed('folders', operation => 'DELETE') \gset
SELECT test.fails(format($$SELECT restore_row('folders', '2', %L)$$, :entry), '55000', 'tree.*overrides');
SELECT restore_row('folders', '2', :'entry', '{"path": "0301"}');

CALL mistake('job', 'UPDATE folders SET numchild = 1 WHERE id = 1');
UPDATE folders SET name = 'later';
SELECT test.equal(state, NULL, 'a repair can be undone') FROM refusal(undo());
CALL mistake('job', 'DELETE FROM folders WHERE id = 3');
INSERT INTO folders VALUES (4, '04', 1, 0);
SELECT test.equal(state, NULL, 'a tree that is already broken blocks nothing') FROM refusal(undo());

DELETE FROM folders;
CALL mistake('job', $$INSERT INTO folders VALUES (1, '01', 1, 1), (2, '0101', 2, 0)$$);
UPDATE folders SET name = 'later' WHERE id = 2;
SELECT test.fails(undo('{partial}'), '55000', 'tree public.folders');

-- One query undoes a request's transactions separately. The tree is broken between two of them.
CALL mistake('job', 'DELETE FROM folders WHERE id = 2', 'UPDATE folders SET numchild = 0', $$INSERT INTO folders VALUES (5, '05', 1, 0)$$);
SELECT test.equal(count(*), 3, 'undone changes')
FROM audit_feed('folders', context => currval('requests')::text) change, undo_transaction('folders', change.entry);

-- A random node returns to a tree with gaps. The model compares all pairs of nodes.
CREATE VIEW is_sound AS
SELECT bool_and(lft < rgt
    AND level = (SELECT count(*) FROM "Pages" a WHERE a.lft < n.lft AND n.rgt < a.rgt)
    AND parent_id IS NOT DISTINCT FROM (SELECT id FROM "Pages" a WHERE a.lft < n.lft AND n.rgt < a.rgt ORDER BY lft DESC LIMIT 1)
    AND NOT EXISTS (SELECT FROM "Pages" o WHERE o.id <> n.id
                    AND (ARRAY[o.lft, o.rgt] && ARRAY[n.lft, n.rgt] OR o.lft < n.lft AND o.rgt BETWEEN n.lft AND n.rgt)))
FROM "Pages" n;
SELECT setseed(0.2);
DO $$
DECLARE
    confirmation text[];
    outcomes boolean[];
BEGIN
    FOR round IN 1 .. test.short_or_long(16, 500) LOOP
        DELETE FROM "Pages";
        INSERT INTO "Pages" SELECT 9, 1 + pick(5) / 4, lft, lft + pick(4), 1 + pick(5) / 4 FROM pick(15) lft;
        CALL mistake('job', 'DELETE FROM "Pages"');
        INSERT INTO "Pages" VALUES (1, NULL, 0, 16, 0), (2, 1, 8, 12, 1);
        confirmation := (refusal(undo())).offer;
        EXECUTE CASE WHEN confirmation IS NULL THEN 'SELECT' ELSE undo(confirmation) END;
        PERFORM test.equal(confirmation IS NULL, (TABLE is_sound), array_agg(p)::text), test.equal(count(*), 3, 'nodes') FROM "Pages" p;
        outcomes := outcomes || (confirmation IS NULL);
    END LOOP;
    PERFORM test.holds(outcomes @> '{t, f}', 'each outcome occurs');
END $$;
