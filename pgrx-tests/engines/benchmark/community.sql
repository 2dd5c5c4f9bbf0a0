-- People with integer ids, and the benchmark "figures" of their scores.
CREATE TABLE scores (id integer PRIMARY KEY, score numeric, stage varchar(20), industry text, at timestamp DEFAULT now());
CREATE TABLE consents (user_id integer PRIMARY KEY, category text DEFAULT 'benchmarks', enabled boolean DEFAULT true);

CREATE PROCEDURE define(dimensions text[] DEFAULT '{stage}', maximum float8 DEFAULT 100, k integer DEFAULT 5) LANGUAGE sql AS $$
    SELECT community_core.create_benchmark('figures', 'SELECT id AS subject, score AS value, at AS observed_at, stage, industry FROM scores',
        dimensions, consent => 'consents', watch => '{"scores": "id"}', minimum => 0 * maximum, maximum => maximum, k => k, band => 1)
$$;
CALL define();
SELECT community_core.set_option('figures', 'subjects_are_users', 'on');
GRANT SELECT ON figures TO authenticated;
GRANT SELECT, UPDATE ON consents TO authenticated;

CREATE FUNCTION arrive(id integer, score numeric, stage text DEFAULT 'seed', industry text DEFAULT NULL) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO scores VALUES (id, score, stage, industry);
    INSERT INTO consents VALUES (id);
END $$;

-- Makes one block of the five people from "first" on, with the scores 10 to 50.
CREATE PROCEDURE form_block(first integer, stage text DEFAULT 'seed') LANGUAGE sql AS $$
    SELECT arrive(first + n, 10 + 10 * n, stage) FROM generate_series(0, 4) AS n;
    SELECT community_core.refresh_benchmark('figures');
$$;

CREATE FUNCTION shown(wanted text DEFAULT 'seed') RETURNS text LANGUAGE sql AS $$
    SELECT contributors || ' at ' || average FROM figures WHERE stage IS NOT DISTINCT FROM wanted
$$;

CREATE PROCEDURE truncate_all() LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE (SELECT 'TRUNCATE ' || string_agg(tablename, ', ') FROM pg_tables WHERE schemaname = 'public');
END $$;
