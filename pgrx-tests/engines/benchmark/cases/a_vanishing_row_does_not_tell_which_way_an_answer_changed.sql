-- modules: none
-- slow
-- Each team exists in two worlds with the same published share. A colleague changes from no to yes in one, and from yes
-- to no in the other. The reader probes with her own answer, and compares everything that she can read.
\ir ../clock.sql
\ir ../community.sql
CALL define(maximum => 1);
CREATE TABLE teams AS SELECT 1000 * (2 * size + world) AS first, size, world FROM unnest('{5,8,30,70,130}'::integer[]) AS size, generate_series(0, 1) AS world;
-- The colleague is first, a second member has the opposite answer, and the reader is third.
SELECT arrive(first + place, CASE WHEN place < 2 THEN (place + world) % 2 ELSE place % 2 END, first::text) FROM teams, generate_series(0, size - 1) AS place;
CALL refresh();
CREATE FUNCTION seen(first integer) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    PERFORM set_config('request.jwt.claims', json_build_object('sub', (first + 2)::text)::text, true);
    RETURN concat((SELECT (contributors, average, median, p25, p75, p90, released_at) FROM figures WHERE stage = first::text),
                  (SELECT position FROM community_core.benchmark_position('figures') WHERE dimensions ->> 'stage' = first::text),
                  (SELECT share FROM community_core.benchmark_shares('figures') WHERE dimensions ->> 'stage' = first::text));
END $$;
CREATE PROCEDURE compare(after interval, sizes_shown integer[]) LANGUAGE plpgsql AS $$
BEGIN
    CALL refresh(after);
    PERFORM test.equal(seen(first), seen(first + 1000), 'both worlds') FROM teams WHERE world = 0;
    PERFORM test.equal(ARRAY(SELECT size FROM teams JOIN figures ON stage = first::text WHERE world = 0 ORDER BY 1), sizes_shown);
END $$;
CREATE PROCEDURE flip(place integer) LANGUAGE sql AS $$ UPDATE scores SET score = 1 - score FROM teams WHERE id = first + place $$;

CALL compare('0', '{5,8,30,70,130}');
CALL flip(0);
CALL compare('0', '{70,130}');
CALL flip(2);
CALL compare('0', '{130}');
CALL compare('31 days', '{130}');
CALL flip(2);
CALL compare('200 days', '{70,130}');
CALL flip(0);
CALL compare('0', '{5,8,30,70,130}');
