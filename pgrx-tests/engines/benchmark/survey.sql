-- Answers of people with integer ids, and the benchmark "figures" by team, with the question as its series.
CREATE TABLE answers (person integer, question text, team text, site text, stars integer, PRIMARY KEY (person, question));
CREATE TABLE consents (user_id integer PRIMARY KEY, category text DEFAULT 'benchmarks', enabled boolean DEFAULT true);
INSERT INTO consents SELECT generate_series(1, 200);

CREATE PROCEDURE define(question_as text DEFAULT 'series', dimensions text[] DEFAULT '{team}') LANGUAGE sql AS $$
    SELECT community_core.create_benchmark('figures',
        format('SELECT person AS subject, stars AS value, now() AS observed_at, question AS %I, team, site FROM answers', question_as),
        dimensions, consent => 'consents', watch => '{"answers": "person"}', minimum => 0, maximum => 100, band => 1)
$$;

CREATE FUNCTION shown(wanted text DEFAULT 'red') RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    RETURN (SELECT string_agg(format('%s: %s at %s', series, contributors, average), ', ' ORDER BY series)
            FROM figures WHERE team IS NOT DISTINCT FROM wanted);
END $$;
