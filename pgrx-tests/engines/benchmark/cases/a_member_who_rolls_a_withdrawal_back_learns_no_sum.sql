-- modules: none
-- A group has two published blocks. An app role withdraws a consent and reads the benchmark in the
-- same transaction, rolls back to a savepoint, and then withdraws for good.
\ir ../clock.sql
\ir ../community.sql
SELECT test.show_rough_rows('figures');
CALL form_block(1);
CALL form_block(6);
CALL form_block(11, 'idea');
SET ROLE authenticated;
BEGIN;
SAVEPOINT before;
UPDATE consents SET enabled = false WHERE user_id = 1;
SELECT test.equal(array_agg(stage::text), '{idea}') FROM figures;
RESET ROLE;
SELECT test.equal(shown(), '5 at 30', 'the owner');
SET LOCAL request.jwt.claims = '{"sub": "6"}';
SELECT test.equal(shown(), NULL, 'the owner for a person'), test.equal(count(*), 0, 'positions shown during the withdrawal')
FROM community_core.benchmark_position('figures');
ROLLBACK TO before;
SELECT test.equal(shown(), '10 at 30');
UPDATE consents SET enabled = false WHERE user_id = 1;
COMMIT;
SELECT test.equal(shown(), '5 at 30');
