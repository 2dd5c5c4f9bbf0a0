-- modules: none
-- slow
-- No trigger watches the answers of 200 people, which change at random. Each full refresh must store
-- what a plain query finds, with and without series, and must not even lock an unchanged person.
SET client_min_messages = error;
SELECT setseed(0.3);
CREATE TABLE consents AS SELECT n AS user_id, 'benchmarks' AS category, true AS enabled FROM generate_series(1, 220) AS n;
CREATE TABLE answers (subject integer, series text, value integer, observed_at date, team text);
CREATE FUNCTION pick(most integer) RETURNS integer LANGUAGE sql RETURN 1 + floor(most * random());
CREATE VIEW ranked AS
SELECT *, rank() OVER (PARTITION BY subject, series ORDER BY observed_at DESC) AS place
FROM answers JOIN consents ON user_id = subject WHERE enabled AND value <= 100;
CREATE VIEW tied AS SELECT subject, series FROM ranked WHERE place = 1 GROUP BY subject, series HAVING count(DISTINCT value) > 1;
CREATE VIEW valid AS SELECT * FROM ranked WHERE (subject, series) NOT IN (TABLE tied);

CREATE PROCEDURE play(questions integer) LANGUAGE plpgsql AS $$
BEGIN
    TRUNCATE answers;
    INSERT INTO answers SELECT n, question, pick(100), date '2020-01-01' + day, nullif(n % 3, 0)
    FROM generate_series(1, 200) AS n, generate_series(1, questions) AS question, generate_series(1, 2) AS day;
    PERFORM community_core.create_benchmark('figures',
        format('SELECT subject, value, observed_at, team %s FROM answers', CASE WHEN questions > 1 THEN ', series' END),
        '{team}', consent => 'consents', minimum => 0, maximum => 100);

    FOR round IN 1 .. 15 LOOP
        PERFORM community_core.refresh_benchmark('figures');
        PERFORM test.equal(
            ARRAY(SELECT (subject, value, dimensions[cardinality(dimensions)])::text FROM figures_people ORDER BY 1),
            ARRAY(SELECT (subject, value, team)::text FROM (
                      SELECT DISTINCT ON (subject, series) * FROM valid ORDER BY subject, series, place, team, value DESC) AS latest
                  ORDER BY 1));
        PERFORM test.equal((SELECT ambiguous_people FROM figures_benchmark), count(DISTINCT subject), 'ambiguous people')
        FROM (SELECT subject FROM valid WHERE subject NOT IN (SELECT subject FROM tied) GROUP BY subject, series
              HAVING count(*) FILTER (WHERE place = 1) > 1 OR count(DISTINCT ARRAY[team]) > 1) AS ambiguous;
        PERFORM test.equal((SELECT exclusions ->> 'tied' FROM figures_benchmark)::bigint, count(DISTINCT subject), 'tied people') FROM tied;
        PERFORM test.equal(sum(people), (SELECT count(*) FROM figures_people), 'people in groups') FROM figures_groups;
        COMMIT;

        PERFORM community_core.refresh_benchmark('figures');
        PERFORM test.equal(count(*), 0, 'people written or locked without a change')
        FROM figures_people WHERE pg_current_xact_id()::xid IN (xmin, xmax);

        UPDATE answers SET value = pick(120) WHERE random() < CASE round WHEN 9 THEN 0.8 ELSE 0.02 END;
        UPDATE answers SET team = nullif(pick(4), 3) WHERE subject = (SELECT pick(200));
        INSERT INTO answers SELECT * FROM answers WHERE subject = (SELECT pick(200));
        INSERT INTO answers VALUES (180 + pick(40), pick(questions), pick(100), date '2019-12-31' + pick(4), pick(2));
        DELETE FROM answers WHERE random() < 0.01 OR subject = (SELECT pick(200));
        UPDATE consents SET enabled = NOT enabled WHERE user_id = (SELECT pick(200));
    END LOOP;
    PERFORM community_core.drop_benchmark('figures'), community_core.forget_rules('answers');
END $$;
CALL play(questions => 1);
CALL play(questions => 2);

-- The sequence counts how often the source is read.
CREATE SEQUENCE scans;
SELECT community_core.create_benchmark('counted',
    $$SELECT user_id AS subject, user_id % 100 AS value, now() AS observed_at FROM consents WHERE (SELECT nextval('scans') > 0)$$,
    consent => 'consents', minimum => 0, maximum => 100);
SELECT setval('scans', 1, false), community_core.refresh_benchmark('counted');
SELECT test.equal(currval('scans'), 1, 'scans of the first build');
SELECT community_core.refresh_benchmark('counted', full => true);
SELECT test.equal(currval('scans'), 2, 'scans after a full refresh');
