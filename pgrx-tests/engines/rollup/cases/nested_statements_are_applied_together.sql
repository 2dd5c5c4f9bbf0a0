-- modules: none
-- AFTER INSERT triggers of the application hide a new comment and withdraw a new yes, so a nested
-- UPDATE runs before the counter or mutual choice has seen the INSERT.
\ir ../../ddl/session.sql
\ir ../../ddl/blog.sql
ALTER TABLE post ADD CHECK (comments >= 0);
INSERT INTO post VALUES (2);
CREATE FUNCTION hide() RETURNS trigger LANGUAGE plpgsql AS
    'BEGIN UPDATE public.comment SET hidden = true WHERE post_id = 2; RETURN NULL; END';
CREATE TRIGGER hide AFTER INSERT ON comment FOR EACH ROW EXECUTE FUNCTION hide();
SELECT xmin AS version FROM post WHERE id = 2 \gset
INSERT INTO comment VALUES (2);
INSERT INTO comment VALUES (2, true);
SELECT test.equal(xmin::text, :'version', 'the parent is not written') FROM post WHERE id = 2;

-- A yes that a trigger withdraws at once makes no match.
CREATE TABLE choice (who int, whom int, yes boolean, PRIMARY KEY (who, whom));
CREATE TABLE contact (low int, high int, PRIMARY KEY (low, high), CHECK (low < high));
SELECT community_core.create_mutual_choice('choice', '{}', 'who', 'whom', 'yes', 'contact');
CREATE FUNCTION withdraw() RETURNS trigger LANGUAGE plpgsql AS
    'BEGIN UPDATE public.choice SET yes = false WHERE who = 1; RETURN NULL; END';
CREATE TRIGGER withdraw AFTER INSERT ON choice FOR EACH ROW EXECUTE FUNCTION withdraw();
INSERT INTO choice VALUES (1, 2, true);
INSERT INTO choice VALUES (2, 1, true);
SELECT test.equal(count(*), 0, 'matches after the withdrawn yes') FROM contact;

-- TRUNCATE removes what its snapshot does not show.
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT test.commits('INSERT INTO choice VALUES (3, 4, true); INSERT INTO post VALUES (3); INSERT INTO comment VALUES (3)');
TRUNCATE choice;
SELECT test.fails('TRUNCATE comment', '40001');
COMMIT;
INSERT INTO choice VALUES (4, 3, true);
SELECT test.equal(count(*), 0, 'matches with a truncated yes') FROM contact;

-- Attachments of earlier releases have no trigger for the start of a statement.
DROP TRIGGER hide ON comment;
DROP TRIGGER maintain_counter_start ON comment;
DROP TRIGGER maintain_mutual_choice_start ON choice;
WITH p AS (INSERT INTO post VALUES (4)) INSERT INTO comment VALUES (4), (4);
WITH c AS (INSERT INTO comment VALUES (5)) INSERT INTO post VALUES (5);
INSERT INTO choice VALUES (3, 4, true);
SELECT test.equal(count(*), 1, 'matches without the start trigger') FROM contact;
SELECT test.equal(count(*), 0, 'wrong counters') FROM community_core.verify_counters();
SELECT test.holds(bool_and(problem ~ '^trigger \w+_start on \S+ is missing$')) FROM community_core.attachments();
