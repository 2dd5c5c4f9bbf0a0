-- modules: none
-- slow
-- 240 people with four uneven dimensions join over a year. Most have a combination that is too rare for a block of its own.
\ir ../arrivals.sql
\ir ../skewed.sql
CALL define(4);
CREATE TABLE seen AS SELECT 0 AS people, * FROM score WITH NO DATA;
DO $$
BEGIN
    FOR people IN 5 .. 240 BY 5 LOOP
        WITH new AS (INSERT INTO arrived SELECT * FROM coming WHERE id BETWEEN people - 4 AND people RETURNING id)
        INSERT INTO consents SELECT id FROM new;
        CALL refresh('7 days');
        IF people >= 150 THEN
            INSERT INTO seen SELECT people, * FROM score;
        END IF;
    END LOOP;
END $$;
SELECT test.equal(array_agg(people), NULL, 'sizes without a total within 5 % of the truth') FROM seen WHERE of_total > 5;

-- Later refreshes of the same day save an import for the deeper labels that its next batches will fill.
WITH new AS (INSERT INTO arrived SELECT id, value, 'a' || id, 'b' || id, 'c' || id, 'd' || id FROM coming WHERE id > 500 RETURNING id)
INSERT INTO consents SELECT id FROM new;
CREATE VIEW newcomers AS SELECT count(block) FROM figures_people WHERE subject > 500;
UPDATE figures_benchmark SET deal_in = '30 days', refreshed_at = now() + '1 day';
CALL refresh();
SELECT test.equal((TABLE newcomers), 0, 'published on the day of the import');
CALL refresh('1 day');
SELECT test.holds(count >= 50, 'published on the next day') FROM newcomers;
