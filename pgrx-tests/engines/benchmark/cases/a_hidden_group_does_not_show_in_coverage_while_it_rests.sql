-- modules: none
-- One group of a benchmark is hidden because its scores are equal, and another is visible. A person
-- in each withdraws, and both the owner and an app role read benchmark_coverage during the
-- cooldown.
\ir ../clock.sql
\ir ../community.sql
CREATE VIEW resting AS
SELECT string_agg(dimensions ->> 'stage', ' ' ORDER BY dimensions) FROM community_core.benchmark_coverage('figures') WHERE reason = 'people rest';
GRANT SELECT ON resting TO authenticated;
SELECT arrive(n, CASE WHEN n > 36 THEN 90 ELSE 20 END) FROM generate_series(1, 40) AS n;
SELECT arrive(100 + n, 20, 'equal'), arrive(200 + n, 10 * n, 'mixed') FROM generate_series(1, 7) AS n;
CALL refresh();
DELETE FROM consents WHERE user_id IN (101, 201);
SET ROLE authenticated;
SELECT test.equal((TABLE resting), 'mixed', 'before the refresh');
RESET ROLE;
CALL refresh();
SELECT test.equal((TABLE resting), 'equal mixed', 'for the owner');
SET ROLE authenticated;
SELECT test.equal((TABLE resting), 'mixed', 'after the refresh');
RESET ROLE;

UPDATE scores SET score = id - 50 WHERE stage = 'equal';
CALL refresh('30 days');
SELECT test.equal(shown('equal'), '6 at 55');
DELETE FROM consents WHERE user_id = 102;
SET ROLE authenticated;
SELECT test.equal((TABLE resting), 'equal', 'the group was visible this time');
