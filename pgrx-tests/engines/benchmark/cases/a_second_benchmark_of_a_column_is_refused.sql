-- modules: none
-- slow
\ir ../community.sql
ALTER TABLE scores ADD age integer;
CREATE VIEW renamed AS SELECT id, score AS points, age FROM scores;
CREATE FUNCTION is_refused(source text) RETURNS boolean LANGUAGE plpgsql SET client_min_messages = error AS $$
BEGIN
    PERFORM community_core.create_benchmark('other', source, consent => 'consents');
    RETURN false;
EXCEPTION WHEN duplicate_object THEN
    RETURN SQLERRM ~ 'same column as public.figures';
END $$;
SELECT test.equal(is_refused(source), expected, source) FROM (VALUES
    ('SELECT id AS subject, score AS value, now() AS observed_at FROM scores', true),
    ('SELECT id AS subject, age AS value, now() AS observed_at FROM (SELECT * FROM scores WHERE score > 0) AS s', false),
    ('SELECT id AS subject, 2 * points AS value, now() AS observed_at FROM renamed JOIN consents ON id = user_id', true),
    ('WITH w AS (TABLE scores) SELECT id AS subject, avg(score) AS value, now() AS observed_at FROM w GROUP BY id', true),
    ('SELECT user_id AS subject, (SELECT score FROM scores WHERE id = user_id) AS value, now() AS observed_at FROM consents', true),
    ('SELECT user_id AS subject, (SELECT age FROM scores WHERE id = user_id) AS value, now() AS observed_at FROM consents', false),
    ('SELECT id AS subject, age AS value, now() AS observed_at FROM scores UNION ALL SELECT id, score, now() FROM scores', true),
    ('SELECT id AS subject, value, now() AS observed_at FROM scores, LATERAL (VALUES (age), (score)) AS v (value)', true)
) AS sources (source, expected);

-- An overlap that exists already is reported, and the create call can still be repeated.
CREATE VIEW chosen AS SELECT id, age::numeric AS amount FROM scores;
\set source 'SELECT id AS subject, amount AS value, now() AS observed_at FROM chosen'
SELECT test.equal(is_refused(:'source'), false);
CREATE OR REPLACE VIEW chosen AS SELECT id, score AS amount FROM scores;
SELECT test.equal(is_refused(:'source'), false, 'a repeated call');
SELECT test.equal(count(*), 2) FROM community_core.status() WHERE (check_name, level) = ('benchmark_overlap', 'warn');
