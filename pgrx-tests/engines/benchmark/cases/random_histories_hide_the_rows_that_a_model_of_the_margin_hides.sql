-- modules: none
-- slow
-- People arrive, change, move, leave the range and withdraw at random. The model reads single people, not the stored
-- sums. It compares before each refresh, when withdrawals are pending, and after it.
\ir ../clock.sql
\ir ../community.sql
SET jit = off;
SELECT setseed(0.37);
CREATE SEQUENCE ids;
CREATE TABLE outside (id integer, stage text);
CREATE VIEW person AS
SELECT dimensions[1] AS stage, bucket, released, label[1] AS label, total / cardinality(members) AS share,
       block IS NOT NULL AND NOT members && ARRAY(SELECT subject::integer FROM figures_withdrawn) AS is_published, subject
FROM figures_people LEFT JOIN (SELECT block, label, total, members::integer[] FROM figures_blocks) AS blocks USING (block);
CREATE VIEW model AS
SELECT stage, included >= 0.75 * everybody AND (drifts + 8.0 * beyond) / included
       + 2 * deviation / tolerance * sqrt(1.0 / included - 1.0 / everybody) <= 1 AS is_shown
FROM (SELECT label AS stage, count(*) AS included, greatest(5, 0.1 * round(avg(share))) AS tolerance, stddev_samp(released) AS deviation
      FROM person WHERE is_published AND label IS NOT NULL GROUP BY label) AS shown,
     LATERAL (SELECT count(*) AS beyond, count(*) FILTER (WHERE id NOT IN (SELECT subject FROM person)) AS unlisted
              FROM outside WHERE stage = shown.stage) AS excluded,
     LATERAL (SELECT greatest(count(*) + unlisted, included) AS everybody FROM person WHERE stage = shown.stage) AS counted,
     LATERAL (SELECT sum(CASE WHEN drift <= tolerance THEN 0 WHEN drift <= 4 * tolerance THEN 4 WHEN drift <= 16 * tolerance THEN 16 ELSE 64 END) AS drifts
              FROM person, abs(bucket - released) AS drift WHERE is_published AND label = shown.stage) AS weighed;
CREATE TABLE outcomes (is_shown boolean);
CREATE PROCEDURE compare(claim text) LANGUAGE sql AS $$
    SELECT test.equal(ARRAY(SELECT stage::text FROM figures WHERE stage IS NOT NULL ORDER BY 1),
                      ARRAY(SELECT stage FROM model WHERE is_shown ORDER BY 1), claim);
    INSERT INTO outcomes SELECT is_shown FROM model;
$$;

DO $$
BEGIN
    FOR step IN 1 .. test.short_or_long(25, 250) LOOP
        PERFORM arrive(nextval('ids')::integer, floor(30 + 40 * random())::integer, 's' || floor(6 * random() ^ 2))
        FROM generate_series(1, CASE step WHEN 1 THEN 150 ELSE 3 END);
        UPDATE scores SET score = floor(30 + 80 * random() ^ 3) WHERE random() < 0.04;
        CALL refresh(floor(20 * random()) * interval '1 day');
        DELETE FROM outside;
        INSERT INTO outside SELECT id, stage FROM scores JOIN consents ON user_id = id WHERE enabled AND score > 100;
        CALL compare('after refresh ' || step);
        PERFORM test.equal(
            ARRAY(SELECT (dimensions[1], drift, count)::text FROM figures_groups, unnest(drifts, drift_counts) AS bin (drift, count) ORDER BY 1),
            ARRAY(SELECT (label, abs(bucket - released), count(*))::text FROM person WHERE is_published AND bucket <> released
                  GROUP BY label, abs(bucket - released) ORDER BY 1), 'the stored drifts');
        COMMIT;

        UPDATE consents SET enabled = false WHERE random() < 0.01;
        COMMIT;
        CALL compare('before refresh ' || step + 1);
        UPDATE scores SET stage = 's0' WHERE random() < 0.005;
    END LOOP;
END $$;
SELECT test.holds(least(count(*) FILTER (WHERE is_shown), count(*) FILTER (WHERE NOT is_shown)) >= test.short_or_long(50, 300),
                  'both outcomes occur') FROM outcomes;
