-- modules: none
-- slow
\ir ../clock.sql
\ir ../community.sql
SELECT test.show_rough_rows('figures');
CREATE FUNCTION place(person integer) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    PERFORM set_config('request.jwt.claims', json_build_object('sub', person)::text, true);
    RETURN (SELECT position FROM community_core.benchmark_position('figures') WHERE dimensions ->> 'stage' = 'seed');
END $$;
SELECT arrive(n, 30 + n % 40) FROM generate_series(1, 100) AS n;
CALL refresh();
-- Three of each block of five change, which renews none of them.
CREATE TABLE movers AS SELECT unnest(members[:3]) AS id FROM figures_blocks;
CREATE TABLE before AS SELECT shown();

UPDATE scores SET score = 99 WHERE id = 1;
CALL refresh();
SELECT test.equal(place(1), 'top quarter', 'one member who improves');

UPDATE scores SET score = 90 + id % 8 WHERE id IN (TABLE movers);
CALL refresh();
SELECT test.equal(shown(), (TABLE before));
SELECT test.holds(count(*) FILTER (WHERE place(id) = 'top quarter') BETWEEN 15 AND 25, 'most improve') FROM scores;

UPDATE scores SET score = id % 8 WHERE id IN (TABLE movers);
CALL refresh();
SELECT test.equal(shown(), (TABLE before));
SELECT test.holds(count(*) FILTER (WHERE place(id) = 'bottom quarter') BETWEEN 15 AND 25, 'most decline') FROM scores;
