-- modules: none
-- slow
-- People have several answers, at few times, in two teams and sometimes outside the range. After random writes, a
-- refresh of the reported people must store what plain queries of all answers find.
\ir ../clock.sql
SET client_min_messages = error;
SELECT setseed(0.2);
CREATE TABLE consents AS SELECT n AS user_id, 'benchmarks' AS category, true AS enabled FROM generate_series(1, 200) AS n;
ALTER TABLE consents ADD PRIMARY KEY (user_id);
CREATE TABLE answers AS SELECT n AS id, n % 2 AS team, n * 37 % 100 AS score, to_timestamp(0) AS at FROM generate_series(1, 200) AS n;
SELECT community_core.create_benchmark('figures', 'SELECT id AS subject, score AS value, at AS observed_at, team FROM answers',
    '{team}', consent => 'consents', watch => '{"answers": "id"}', minimum => 0, maximum => 100);
CALL refresh();

CREATE VIEW model AS
SELECT id, min(score) AS score, min(score) <> max(score) AS is_tied, count(*) > 1 OR max(teams) > 1 AS is_ambiguous
FROM answers JOIN (SELECT id, max(at) AS at, count(DISTINCT team) AS teams FROM answers WHERE score <= 100 GROUP BY id) AS latest USING (id, at)
WHERE score <= 100 GROUP BY id;
CREATE VIEW outliers AS SELECT id FROM answers GROUP BY id HAVING max(at) FILTER (WHERE score > 100) = max(at);

DO $$
BEGIN
    FOR step IN 1 .. test.short_or_long(20, 200) LOOP
        INSERT INTO answers
        SELECT n, (n + (random() < 0.1)::integer) % 2, 10 * floor(12 * random()), to_timestamp(1 + step / 3)
        FROM generate_series(1, 200) AS n WHERE random() < 0.25;
        DELETE FROM answers WHERE at > to_timestamp(0) AND random() < 0.02;
        CALL refresh('11 days');

        PERFORM test.equal(ARRAY(SELECT (subject, value, is_ambiguous IS TRUE)::text FROM figures_people ORDER BY subject),
                           ARRAY(SELECT (id, score, is_ambiguous)::text FROM model WHERE NOT is_tied ORDER BY id), 'people');
        PERFORM test.equal(ambiguous_people, (SELECT count(*) FROM model WHERE is_ambiguous AND NOT is_tied), 'ambiguous people'),
                test.equal((exclusions -> 'tied')::bigint, (SELECT count(*) FROM model WHERE is_tied), 'tied people'),
                test.equal((SELECT coalesce(sum((part -> 'people')::integer), 0) FROM jsonb_array_elements(exclusions -> 'outside') AS part),
                           (SELECT count(*) FROM outliers), 'people outside the range')
        FROM figures_benchmark;
        PERFORM test.equal(ARRAY(SELECT (dimensions, people)::text FROM figures_groups WHERE people > 0 ORDER BY 1),
                           ARRAY(SELECT (dimensions, count(*))::text FROM figures_people GROUP BY dimensions ORDER BY 1), 'people by team');
        PERFORM test.equal(ARRAY(SELECT (dimensions, total, bucket, count)::text FROM figures_groups, unnest(buckets, counts) AS bin (bucket, count) ORDER BY 1),
                           ARRAY(SELECT (label, (SELECT sum(total) FROM figures_blocks WHERE label = own.label), bucket, count(*))::text
                                 FROM figures_blocks AS own, unnest(buckets) AS bucket GROUP BY label, bucket ORDER BY 1), 'sums of the labels');
        COMMIT;
    END LOOP;
END $$;
SELECT test.holds(bool_or(is_tied) AND bool_or(is_ambiguous AND NOT is_tied) AND EXISTS (TABLE outliers), 'each irregularity occurs') FROM model;

-- Without an irregular person, the refresh does not read the table a second time for the range.
DELETE FROM answers WHERE at > to_timestamp(0);
CALL refresh();
UPDATE answers SET score = 50 WHERE id = 1;
ANALYZE answers, consents;
BEGIN;
SELECT pg_stat_get_xact_numscans('answers'::regclass) AS before \gset
CALL refresh();
SELECT test.equal(pg_stat_get_xact_numscans('answers'::regclass) - :before, 1, 'scans of the answers');
COMMIT;
