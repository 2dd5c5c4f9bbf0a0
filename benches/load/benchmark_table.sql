-- Times README's example of benchmark_table with :people rows in 160 teams. benchmark.sql includes this file.
CREATE TABLE scores (user_id bigint PRIMARY KEY, team text, score integer, shares boolean);
SELECT setseed(0.5);
INSERT INTO scores SELECT n, 'team ' || n % 160, 50 + floor(30 * random()), true FROM generate_series(1, :people) AS n;
VACUUM ANALYZE scores;

CREATE MATERIALIZED VIEW plain_by_team AS
SELECT team, count(*), avg(score), percentile_cont(0.5) WITHIN GROUP (ORDER BY score) AS median
FROM scores WHERE shares GROUP BY team HAVING count(*) >= 5;
CREATE UNIQUE INDEX ON plain_by_team (team);

CREATE PROCEDURE change_table() LANGUAGE sql AS $$
    UPDATE scores SET score = 50 + (score - 43) % 30
    WHERE user_id IN (SELECT user_id FROM scores ORDER BY random() LIMIT 1000)
$$;

SELECT $$CALL measure('table', 'plain', 'REFRESH MATERIALIZED VIEW CONCURRENTLY plain_by_team')$$,
       $$CALL measure('table_build', 'ours', $call$SELECT * FROM community_core.benchmark_table(
             name => 'by_team', target => 'scores', subject => 'user_id',
             value => 'score', consent => 'shares', dimensions => '{team}')$call$)$$,
       'VACUUM ANALYZE by_team_people, by_team_blocks, by_team_groups',
       'CALL change_table()',
       $$CALL measure('table_refresh', 'ours', 'SELECT community_core.refresh_benchmark(''by_team'')')$$,
       'CALL change_table()',
       $$CALL measure('table_full', 'ours', 'SELECT community_core.refresh_benchmark(''by_team'', full => true)')$$,
       $$SELECT community_core.drop_benchmark('by_team'), community_core.forget_rules('scores')$$
FROM generate_series(1, :rounds) \gexec
DROP TABLE scores CASCADE;
