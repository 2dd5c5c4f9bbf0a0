-- modules: none
-- slow
-- People answer two questions several times, and consent, refuse or do both. After each round of
-- random writes, each series must equal a bracket view of a table with the latest valid answers.
SET client_min_messages = error;
SELECT setseed(0.155);
CREATE TABLE consents (user_id text, category text DEFAULT 'benchmarks', enabled boolean);
-- The clock could give two answers of a person the same microsecond, and then neither is the latest.
CREATE SEQUENCE ticks;
CREATE TABLE answers (subject text, series text, value integer, team text, level integer,
                      observed_at timestamptz DEFAULT now() - interval '1 minute' + nextval('ticks') * interval '1 millisecond');
CREATE FUNCTION pick(most integer) RETURNS integer LANGUAGE sql RETURN floor(most * random());
SELECT community_core.create_benchmark('figures', 'TABLE answers', '{team,level}', consent => 'consents',
                                       watch => '{"answers": "subject"}');
SELECT community_core.set_option('figures', 'brackets', '{0,20,40,60,80,100}');

CREATE TABLE latest (id text PRIMARY KEY, series text, value integer, team text, level integer, shares boolean);
SELECT community_core.create_bracket_view('model', 'latest', 'id', 'value', 'shares', '{0,20,40,60,80,100}', '{series,team,level}');

DO $$
BEGIN
    FOR round IN 1..test.short_or_long(8, 80) LOOP
        INSERT INTO consents (user_id, enabled) SELECT pick(80), random() < 0.95 FROM generate_series(1, 40);
        DELETE FROM consents WHERE random() < 0.2;
        INSERT INTO answers (subject, series, value, team, level)
        SELECT pick(80), pick(2), nullif(pick(100), 7), nullif(pick(3), 0), nullif(pick(3), 0) FROM generate_series(1, 60);
        DELETE FROM answers WHERE random() < 0.1;
        IF round % 3 = 0 THEN PERFORM community_core.refresh_benchmark('figures'); END IF;

        DELETE FROM latest;
        INSERT INTO latest
        SELECT DISTINCT ON (1) (subject, series)::text, series, value, team, level, (SELECT bool_and(enabled) FROM consents WHERE user_id = subject)
        FROM answers WHERE value IS NOT NULL ORDER BY 1, observed_at DESC;
        PERFORM test.equal(
            ARRAY(SELECT (series, team, level, contributors, average, median)::text FROM figures ORDER BY 1),
            ARRAY(SELECT model::text FROM model WHERE series IS NOT NULL ORDER BY 1));
    END LOOP;
END $$;
SELECT test.holds(count(*) > 8, 'groups are compared') FROM figures;
