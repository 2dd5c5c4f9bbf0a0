-- modules: none
\ir ../clock.sql
\ir ../community.sql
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
SELECT test.equal(shown(), NULL, 'the owner for a person'), test.equal(count(*), 0) FROM community_core.benchmark_position('figures');
ROLLBACK TO before;
SELECT test.equal(shown(), '10 at 30');
UPDATE consents SET enabled = false WHERE user_id = 1;
COMMIT;
SELECT test.equal(shown(), '5 at 30');
