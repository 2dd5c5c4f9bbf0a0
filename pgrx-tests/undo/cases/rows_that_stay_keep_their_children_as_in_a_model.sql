-- modules: none
-- slow
-- Imports or deletes a random hierarchy in two transactions, changes some rows, and reverts the
-- request. The model follows `parent` from the changed rows.
\ir ../reverting.sql
CREATE TABLE nodes (id int PRIMARY KEY, parent int REFERENCES nodes, code int UNIQUE);
SELECT audit_tables();
CREATE TABLE original (LIKE nodes, is_touched boolean);

CREATE FUNCTION model(is_import boolean) RETURNS SETOF int LANGUAGE sql AS $$
    WITH RECURSIVE stays AS (
        SELECT * FROM original WHERE is_touched
        UNION SELECT o.* FROM original o, stays s WHERE o.parent = s.id OR is_import AND s.parent = o.id)
    SELECT id FROM stays
$$;

SELECT setseed(0.3);
DO $$
DECLARE
    is_import boolean;
    wanted nodes[];
BEGIN
    FOR round IN 1 .. test.short_or_long(8, 200) LOOP
        is_import := round % 2 = 0;
        DELETE FROM nodes;
        DELETE FROM original;
        INSERT INTO original SELECT n, CASE WHEN n > 4 THEN 1 + pick(n - 1) END, n, pick(5) = 0 FROM generate_series(1, 12) n;
        CALL mistake('job', 'INSERT INTO nodes SELECT id, parent, code FROM original WHERE id < 7',
                            'INSERT INTO nodes SELECT id, parent, code FROM original WHERE id >= 7');
        IF is_import THEN
            UPDATE nodes SET code = -code WHERE id IN (SELECT id FROM original WHERE is_touched AND id % 2 = 0);
            INSERT INTO nodes SELECT id + 100, id FROM original WHERE is_touched AND id % 2 = 1;
            wanted := ARRAY(SELECT nodes FROM nodes WHERE id > 100 OR id IN (SELECT model(true)) ORDER BY 1);
        ELSE
            CALL mistake('job', 'DELETE FROM nodes WHERE id >= 7', 'DELETE FROM nodes');
            -- A new row takes the code, or the key with another code.
            INSERT INTO nodes SELECT id + 100 * (id % 2), NULL, code + 200 * (1 - id % 2) FROM original WHERE is_touched;
            wanted := ARRAY(SELECT nodes FROM nodes
                            UNION ALL SELECT (id, parent, code)::nodes FROM original WHERE id NOT IN (SELECT model(false)) ORDER BY 1);
        END IF;
        COMMIT;
        PERFORM test.equal(staying(revert('public_audit.audit_log', dry_run => true)), ARRAY(SELECT 'nodes ' || id::text COLLATE "C" FROM model(is_import) id ORDER BY 1));
        PERFORM refusal(undo('{partial}'));
        PERFORM test.equal(ARRAY(SELECT nodes FROM nodes ORDER BY 1), wanted, 'round ' || round);
    END LOOP;
END $$;
