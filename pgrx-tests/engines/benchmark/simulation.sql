-- Simulates 18 months of a community with four stages and five industries, and a refresh every ten days. Half of the people
-- gain 3 points a month. Each month the share "churn" leaves and is replaced, and as many move to another stage.
SET jit = off;
\ir clock.sql
\ir community.sql
CALL define('{stage,industry}');
CREATE SEQUENCE ids;
CREATE TEMP TABLE bars (people integer, churn numeric, seed integer, day integer, bar text, published numeric, truth numeric);

-- The first scores have a mean of 30 and a standard deviation of 10.
CREATE FUNCTION arrive_at_random() RETURNS void LANGUAGE sql AS $$
    SELECT arrive(nextval('ids')::integer, round(20 * (random() + random() + random()))::numeric,
                  'stage ' || floor(random() * 4), 'industry ' || floor(random() * 5))
$$;

CREATE PROCEDURE simulate(people integer, churn numeric, seed integer, first_day integer DEFAULT 270) LANGUAGE plpgsql AS $$
BEGIN
    CALL truncate_all();
    PERFORM setseed(seed / 100.0), setval('ids', 1);
    PERFORM arrive_at_random() FROM generate_series(1, people);
    FOR day IN 0 .. 539 BY 10 LOOP
        UPDATE scores SET score = least(score + 3, 100) WHERE id % 2 = 0 AND (day / 10 + id) % 3 = 0;
        -- A hash, unlike random(), does not depend on the order of the rows.
        UPDATE scores SET stage = 'stage ' || (right(stage, 1)::integer + 1 + id / 3 % 3) % 4
        WHERE churn > 0 AND hashint4extended(id, 1000 * seed + day) & 65535 < (65536 * churn / 3)::integer;
        DELETE FROM scores WHERE churn > 0 AND hashint4extended(-id, 1000 * seed + day) & 65535 < (65536 * churn / 3)::integer;
        PERFORM arrive_at_random() FROM generate_series(1, people - (SELECT count(*) FROM scores));
        CALL refresh('10 days');
        IF day >= first_day THEN
            INSERT INTO bars SELECT people, churn, seed, day, bar, average, truth
            FROM (SELECT bar, avg(score) AS truth FROM scores, unnest(ARRAY[stage, industry]) AS bar GROUP BY bar) AS recount
            LEFT JOIN figures ON bar = concat(stage, industry);
        END IF;
        COMMIT;
    END LOOP;
END $$;
