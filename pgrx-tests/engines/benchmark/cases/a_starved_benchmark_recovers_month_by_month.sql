-- modules: none
-- slow
\ir ../arrivals.sql
\ir ../skewed.sql
CALL define(4);
SELECT test.show_rough_rows('figures');
INSERT INTO arrived TABLE coming;
INSERT INTO consents SELECT id FROM coming;
CALL refresh();

-- Leaves the tables as release 0.3.0 did after slow arrivals: every block has one dimension.
TRUNCATE figures_blocks;
WITH person AS (
    SELECT subject, ARRAY(SELECT CASE WHEN place = 1 + subject % 4 THEN dimensions[place] END FROM generate_series(1, 4) AS place) AS label, value, bucket
    FROM figures_people)
INSERT INTO figures_blocks
SELECT row_number() OVER (ORDER BY label, part), label, array_agg(subject), array_agg(bucket), sum(value), now()
FROM (SELECT *, (row_number() OVER (PARTITION BY label ORDER BY subject) - 1) / 5 AS part FROM person) AS numbered
GROUP BY label, part HAVING count(*) = 5;
UPDATE figures_people SET (block, released) = (SELECT block, bucket FROM figures_blocks WHERE subject = ANY (members));
DELETE FROM figures_groups WHERE people = 0;
UPDATE figures_groups SET (buckets, counts, total) = ('{}', '{}', 0);
INSERT INTO figures_groups (dimensions, buckets, counts, total)
SELECT label, array_agg(released), array_agg(1), sum(value) FROM figures_blocks JOIN figures_people USING (block) GROUP BY label;
CREATE TEMP TABLE bars AS SELECT dimensions FROM community_core.benchmark('figures');
SELECT test.holds(of_twenty < 30, 'starved') FROM score;
ALTER TABLE figures_benchmark DROP deal_in, DROP ambiguous_people, DROP exclusions;
ALTER TABLE figures_people DROP tried, DROP is_ambiguous;
ALTER TABLE figures_groups DROP depth, DROP has_failed_deal, DROP drifts, DROP drift_counts;

-- Each regrouping suppresses the blocks of 8 % of the people, so that the total stays visible.
SELECT community_core.migrate_modules();
SELECT 'CALL refresh(''30 days'')',
       'SELECT test.equal(count(*), 0, ''no bar goes dark'') FROM (TABLE bars EXCEPT SELECT dimensions FROM community_core.benchmark(''figures'')) AS dark'
FROM generate_series(0, 14) \gexec
SELECT test.holds(of_twenty >= 99, score::text) FROM score;
