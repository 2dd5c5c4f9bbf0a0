-- modules: none
-- The table links has a pair in both directions and a person paired with themselves.
-- create_canonical_pair is called before and after each of these rows is deleted.
CREATE TABLE links (event int, a int, b int, UNIQUE (event, a, b));
INSERT INTO links VALUES (1, 1, 2), (1, 2, 1), (1, 3, 3), (1, 4, 5), (2, 5, 4);
DO $$
DECLARE
    hint text;
    listed bigint;
BEGIN
    PERFORM community_core.create_canonical_pair('links', 'a', 'b');
EXCEPTION WHEN unique_violation THEN
    PERFORM test.holds(SQLERRM ~ 'both directions \(1, such as \(2, 1\)\) and pairs with themselves \(1, such as \(3, 3\)', SQLERRM);
    GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
    PERFORM test.holds(hint ~ 'create_mutual_choice.*delete', 'the hint offers a mutual choice before a deletion');
    EXECUTE substring(hint FROM 'SELECT.*');
    GET DIAGNOSTICS listed = ROW_COUNT;
    PERFORM test.equal(listed, 3, 'rows that the hint lists');
END
$$;
DELETE FROM links WHERE a = 2;
SELECT test.fails($$SELECT community_core.create_canonical_pair('links', 'a', 'b')$$, '23514', 'themselves.*SELECT');
DELETE FROM links WHERE a = 3;
SELECT test.fails($$SELECT community_core.create_canonical_pair('links', 'a', 'b')$$, '55000', 'larger id first.*UPDATE');
UPDATE links SET a = b, b = a WHERE b < a;
SELECT community_core.create_canonical_pair('links', 'a', 'b');
SELECT test.equal(count(*), 3, 'ordered rows') FROM links WHERE a < b;
