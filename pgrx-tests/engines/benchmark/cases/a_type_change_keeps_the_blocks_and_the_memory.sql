-- modules: none
-- A benchmark has published blocks and people in a cooldown. Migrations change their ids from
-- integer to bigint and then to strings, and define the benchmark again.
\ir ../clock.sql
\ir ../community.sql
SELECT test.show_rough_rows('figures');
SELECT format('CALL form_block(%s)', first) FROM generate_series(1, 16, 5) AS first \gexec
DELETE FROM consents WHERE user_id = 1;
UPDATE scores SET score = 99 WHERE id = 6;
CALL refresh();

BEGIN;
DROP VIEW figures_source;
ALTER TABLE scores ALTER id TYPE bigint, ALTER stage TYPE text;
CALL define();
COMMIT;
SET ROLE authenticated;
SELECT test.equal(shown(), '15 at 30');
RESET ROLE;
DELETE FROM scores WHERE id = 11;
SELECT test.equal(shown(), '10 at 30');

BEGIN;
DROP VIEW figures_source;
ALTER TABLE scores ALTER id TYPE varchar(40);
ALTER TABLE consents ALTER user_id TYPE text;
CALL define();
COMMIT;
INSERT INTO consents VALUES ('1');
CALL refresh();
SELECT test.equal(shown(), '10 at 30'), test.holds((SELECT rests_until > now() FROM figures_people WHERE subject = '1'));
DELETE FROM scores WHERE id = '16';
SELECT test.equal(shown(), '5 at 30');

CALL truncate_all();
INSERT INTO scores SELECT 'auth0|"é", ' || n, 10 * n, 'seed' FROM generate_series(1, 5) AS n;
INSERT INTO consents SELECT id FROM scores;
CALL refresh();
SET request.jwt.claims = '{"sub": "auth0|\"é\", 5"}';
SELECT test.equal(shown(), '5 at 30'), test.equal(min(position), 'upper half') FROM community_core.benchmark_position('figures');
SELECT test.fails('DROP VIEW figures_source; ALTER TABLE scores ALTER id TYPE integer USING right(id, 1)::integer;
                   ALTER TABLE consents ALTER user_id TYPE integer USING right(user_id, 1)::integer; CALL define()', '42804', 'cannot convert the ids .* to type bigint');
