-- modules: none
-- Each person has a current score, and a higher one from three years ago that is not published.
\ir ../salaries.sql
CREATE TABLE consent_preferences AS SELECT id AS user_id, 'benchmarks' AS category, shares AS enabled FROM users;
CREATE TABLE scores AS SELECT id, 40 + id % 20 AS score, now() AS at FROM users
UNION ALL SELECT id, 90, now() - interval '3 years' FROM users;

CREATE FUNCTION shown(value text, condition text) RETURNS bigint LANGUAGE sql AS $$
    SELECT community_core.create_benchmark('results',
        format('SELECT id AS subject, %s AS value, at AS observed_at FROM scores WHERE %s', value, condition), minimum => 0, maximum => 100);
    SELECT community_core.set_option('results'::text::regclass, 'brackets', 'on');
    SELECT coalesce(max(contributors), 0) FROM community_core.benchmark('results');
$$;

SELECT test.equal(shown('score', 'true'), 60, 'at first');
BEGIN;
SELECT test.equal(shown('score', $$at > now() - interval '1 year'$$), 60, 'without the old scores');
ROLLBACK;
SELECT test.equal(shown('least(score + 3, 90)', 'true'), 0, 'with shifted current scores');
