-- modules: none
-- slow
\ir ../clock.sql
CREATE TABLE teams (id integer PRIMARY KEY, site text);
CREATE TABLE scores (id integer PRIMARY KEY, score integer, team integer, at timestamptz DEFAULT now()) PARTITION BY HASH (id);
CREATE TABLE all_scores PARTITION OF scores FOR VALUES WITH (MODULUS 1, REMAINDER 0);
CREATE TABLE consents AS SELECT n AS user_id, 'benchmarks' AS category, true AS enabled FROM generate_series(1, 10) AS n;
INSERT INTO teams VALUES (0, 'Oslo'), (1, 'Bergen');
INSERT INTO scores SELECT n, 10 * n, n % 2 FROM generate_series(1, 10) AS n;
CREATE PROCEDURE define(source text) LANGUAGE sql AS $$
    SELECT community_core.create_benchmark('figures', 'SELECT s.id AS subject, score AS value, ' || source,
        '{site}', consent => 'consents', watch => '{"scores": "id"}', minimum => 0, maximum => 100);
    SELECT community_core.refresh_benchmark('figures');
$$;

CALL define('at AS observed_at, site FROM scores s JOIN teams t ON t.id = team');
UPDATE teams SET site = 'Bodo' WHERE id = 1;
CALL pass('1 day');
CALL community_core.maintain();
SELECT test.equal(string_agg(site, ' '), 'Oslo', 'maintain() retires the block of a team that has moved') FROM figures;
CALL refresh('30 days');
SELECT test.equal(string_agg(site, ' ' ORDER BY site), 'Bodo Oslo', 'its people come back after their rest') FROM figures;

-- Only a full refresh repairs a value that the benchmark has stored.
CREATE FUNCTION is_read_in_full(source text, after interval DEFAULT '1 day') RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    CALL define(source);
    UPDATE figures_people SET value = -1;
    CALL refresh(after);
    RETURN (SELECT min(value) > 0 FROM figures_people);
END $$;
CREATE VIEW with_site AS SELECT scores.*, site FROM scores JOIN teams t ON t.id = team;
CREATE VIEW with_number AS SELECT *, team::text AS site FROM scores;
CREATE FUNCTION site_of(integer) RETURNS text STABLE LANGUAGE sql AS 'SELECT site FROM public.teams WHERE id = $1';
CREATE FUNCTION number_of(integer) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT $1::text';
SELECT test.equal(is_read_in_full(source), is_needed, source) FROM (VALUES
    ('at AS observed_at, site FROM with_site s', true),
    ('at AS observed_at, site_of(team) AS site FROM scores s', true),
    ('at AS observed_at, team::text AS site FROM scores s WHERE at > now() - interval ''1 year''', true),
    ('at AS observed_at, (current_date - at::date)::text AS site FROM scores s', true),
    ('at AS observed_at, extract(year FROM age(at))::text AS site FROM scores s', true),
    ('at AS observed_at, left(timeofday(), 3) AS site FROM scores s', true),
    ('at AS observed_at, team::text AS site FROM scores s WHERE EXISTS (SELECT WHERE at < localtimestamp(0) + ''1 year'')', true),
    ('at AS observed_at, extract(year FROM age(at, ''2020-01-01''))::text AS site FROM scores s', false),
    ('at AS observed_at, ''apply now()'' AS site FROM scores s', false),
    ('at AS observed_at, site FROM with_number s', false),
    ('now() AS observed_at, number_of(team) AS site FROM scores s', false),
    ('current_timestamp AS observed_at, team::text AS site FROM scores s', false)) AS sources (source, is_needed);
SELECT test.equal(is_read_in_full('at AS observed_at, site FROM with_site s', '0'), false, 'not twice a day');
