-- modules: none
-- slow
SET jit = off;
-- A cell is the people of the same candidates, and a block those of the same published groups.
CREATE TABLE people (subject integer, value integer, own jsonb, cell text DEFAULT '', block text DEFAULT '');
CREATE VIEW source AS SELECT subject, value, true AS consent, r.* FROM people, jsonb_to_record(own) AS r (a text, b text, c text, d text);
CREATE TABLE results AS SELECT * FROM community_core.benchmark_once('TABLE source');

-- The values are in descending order.
CREATE FUNCTION is_fit(sorted integer[], usual integer, maximum float8, unanimous text) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    RETURN (unanimous = 'show' OR NOT EXISTS (
               SELECT FROM unnest(sorted) AS v WHERE v IS DISTINCT FROM usual GROUP BY v HAVING count(*) >= cardinality(sorted) - 1))
       AND (maximum IS NOT NULL OR sorted[1] + sorted[2] <= (SELECT 0.85 * sum(v) FROM unnest(sorted) AS v));
END $$;

-- Returns the groups to publish. It reads all people for each group.
CREATE FUNCTION model(dimensions text[], maximum float8, unanimous text) RETURNS SETOF jsonb LANGUAGE plpgsql AS $$
DECLARE
    usual integer := (SELECT value FROM people GROUP BY value HAVING 2 * count(*) > (SELECT count(*) FROM people));
    g record;
BEGIN
    FOR g IN
        SELECT label, array_agg(value ORDER BY value DESC) AS sorted
        FROM people, generate_series(0, (1 << cardinality(dimensions)) - 1) AS mask, LATERAL (
            SELECT coalesce(jsonb_object_agg(name, own -> name), '{}') FROM unnest(dimensions) WITH ORDINALITY AS d (name, place)
            WHERE mask >> place::integer - 1 & 1 = 1) AS kept (label)
        WHERE label = jsonb_strip_nulls(label) GROUP BY mask, label ORDER BY bit_count(mask::bit(4)), mask, count(*) DESC, label::text
    LOOP
        CONTINUE WHEN EXISTS (SELECT FROM people GROUP BY cell, own @> g.label HAVING count(*) < 5);
        UPDATE people SET cell = cell || g.label WHERE own @> g.label;
        CONTINUE WHEN NOT is_fit(g.sorted, usual, maximum, unanimous) OR unanimous = 'hide' AND g.sorted[1] = ALL (g.sorted) OR EXISTS (
            SELECT FROM people WHERE block <> '' OR own @> g.label GROUP BY block, own @> g.label
            HAVING NOT is_fit(array_agg(value ORDER BY value DESC), usual, maximum, unanimous));
        UPDATE people SET block = block || g.label WHERE own @> g.label;
        RETURN NEXT g.label;
    END LOOP;
END $$;

CREATE PROCEDURE try(names text[], pool integer[], maximum float8, unanimous text) LANGUAGE plpgsql AS $$
BEGIN
    TRUNCATE people, results;
    INSERT INTO people
    SELECT n, pool[1 + floor(random() * cardinality(pool))], jsonb_object_agg(name, ('{x,y,z}'::text[])[1 + floor(3.1 * random() ^ 2)])
    FROM generate_series(1, 8 + (random() * 120)::integer) AS n, unnest(names) AS name GROUP BY n;
    INSERT INTO results SELECT * FROM community_core.benchmark_once('TABLE source', names, 5, 0 * maximum, maximum, unanimous);
    PERFORM test.equal(ARRAY(SELECT dimensions FROM results), ARRAY(SELECT model(names, maximum, unanimous)), 'the same groups');
    PERFORM test.holds(abs(average - avg(value)) <= 0.005 * avg(value) AND contributors = count(*) / 5 * 5, 'each group is whole')
    FROM results JOIN people ON own @> dimensions GROUP BY dimensions, average, contributors;

    -- People who are in the same published groups have the same weight in every linear combination of counts and averages.
    PERFORM test.holds(count(*) >= 5, 'no combination isolates fewer than k people')
    FROM people GROUP BY ARRAY(SELECT dimensions FROM results WHERE own @> dimensions);

    WITH shuffled AS (SELECT array_agg(subject) AS subjects, array_agg(value ORDER BY random()) AS others FROM people GROUP BY cell)
    UPDATE people SET value = other FROM shuffled, unnest(subjects, others) AS swap (person, other) WHERE subject = person;
    PERFORM test.equal(ARRAY(SELECT community_core.benchmark_once('TABLE source', names, 5, 0 * maximum, maximum, unanimous)::text),
                       ARRAY(SELECT results::text FROM results), 'swapping values within cells changes no row');
END $$;

SELECT setseed(0.99);
SELECT format('CALL try(%L, %L, %L, %L)', ('{a,b,c,d}'::text[])[:1 + trial % 4],
    (ARRAY['{0,1}', '{1,1,1,2,2,3,3,4,90}', '{5,20,31,47,60,88}'])[1 + trial % 3],
    CASE WHEN random() < 0.5 THEN 100 END, CASE WHEN random() < 0.8 THEN 'hide' ELSE 'show' END)
FROM generate_series(1, test.short_or_long(60, 600)) AS trial \gexec
