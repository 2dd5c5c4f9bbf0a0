-- modules: none
-- slow
-- The model counts a group's consenting people in the source. With band = 1, contributors is exact.
\ir ../clock.sql
\ir ../community.sql
CALL define('{stage,industry}');
SELECT test.show_rough_rows('figures');
CREATE VIEW compared AS
SELECT dimensions, share, contributors::numeric / (
           SELECT count(*) FROM scores JOIN consents ON user_id = id WHERE enabled AND to_jsonb(scores) @> dimensions) AS truth
FROM community_core.benchmark('figures') FULL JOIN community_core.benchmark_shares('figures') USING (dimensions);
SELECT setseed(0.62);
DO $$
DECLARE
    partial integer := 0;
    covered jsonb[];
BEGIN
    FOR step IN 0 .. 19 LOOP
        PERFORM arrive(7 * step + n, floor(100 * random())::integer, 's' || floor(3 * random() ^ 2), 'i' || nullif(floor(3 * random()), 2))
        FROM generate_series(1, 7) AS n;
        UPDATE scores SET stage = 's0' WHERE random() < 0.02;
        CALL refresh(floor(20 * random()) * interval '1 day');
        COMMIT;
        PERFORM test.equal(share, trunc(truth, 1), format('%s at %s', dimensions, step)) FROM compared;
        SELECT partial + count(*) FILTER (WHERE truth < 1), array_agg(dimensions ORDER BY dimensions) FILTER (WHERE truth >= 0.8)
        INTO partial, covered FROM compared;
        PERFORM community_core.set_option('figures', 'min_coverage', '0.8');
        PERFORM test.equal(array_agg(dimensions ORDER BY dimensions), covered, 'min_coverage at ' || step) FROM compared;
        ROLLBACK;
        UPDATE consents SET enabled = false WHERE random() < 0.02;
        DELETE FROM scores WHERE random() < 0.01;
        COMMIT;
        PERFORM test.holds(share <= truth, format('%s before the refresh after %s', dimensions, step)) FROM compared;
    END LOOP;
    PERFORM test.holds(partial >= 30, 'the run leaves people out');
END $$;
