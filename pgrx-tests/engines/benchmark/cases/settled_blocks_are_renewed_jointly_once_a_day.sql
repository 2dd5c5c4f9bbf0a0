-- modules: none
-- slow
\ir ../clock.sql
\ir ../community.sql
SELECT test.show_rough_rows('figures');
CALL form_block(1);
CALL form_block(6);
CALL form_block(11);
CREATE VIEW age AS SELECT extract(day FROM now() - released_at) AS days FROM figures WHERE stage = 'seed';
UPDATE scores SET score = score + 45 WHERE id IN (1, 2, 3, 6, 7);
CALL refresh('29 days');
SELECT test.equal(shown(), '15 at 30', 'not settled'), test.equal((TABLE age), 29);
CALL refresh('2 days');
SELECT test.equal(shown(), '15 at 45'), test.equal((TABLE age), 0, 'the unchanged block is confirmed');

UPDATE scores SET score = score + 3 WHERE id IN (1, 2, 6, 11);
CALL refresh('31 days');
SELECT test.equal(shown(), '15 at 45', 'four changes'), test.equal((TABLE age), 31, 'they do not move the date');
BEGIN;
CALL refresh();
UPDATE scores SET score = score + 3 WHERE id = 12;
CALL refresh();
SELECT test.equal(shown(), '15 at 45', 'the label was reviewed today');
COMMIT;
CALL refresh('1 day');
SELECT test.equal(shown(), '15 at 46');

DELETE FROM consents WHERE user_id = 1;
CALL refresh('10 days');
SELECT test.equal(shown(), '10 at 40', 'a later withdrawal takes one block'), test.equal((TABLE age), 10, 'and leaves the date');
CALL form_block(21);
SELECT test.equal((TABLE age), 10, 'a new block does not make the others current');

CALL truncate_all();
SELECT arrive(n, n / 40, (n % 40)::text) FROM generate_series(0, 399) AS n;
CALL refresh();
CALL refresh('31 days');
UPDATE scores SET score = score + 20 WHERE id IN (SELECT unnest(members[1:3]) FROM figures_blocks);
CALL refresh('12 hours');
SELECT test.holds(count(renewed_at) BETWEEN 5 AND 35, 'labels are spread over the day') FROM figures_groups;
CALL refresh('12 hours');
SELECT test.equal(count(renewed_at), 40) FROM figures_groups;
