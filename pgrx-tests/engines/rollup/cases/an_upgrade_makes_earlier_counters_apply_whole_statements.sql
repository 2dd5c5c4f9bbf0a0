-- modules: none
-- Two counters lack the trigger maintain_counter_start, as in earlier releases, and an application
-- trigger hides each new comment at once. Inserts are tried before and after migrate_modules().
GRANT CREATE ON SCHEMA public TO pg_database_owner;
SET ROLE pg_database_owner;
CREATE TABLE post (id int PRIMARY KEY, comments int NOT NULL DEFAULT 0 CHECK (comments >= 0), likes int NOT NULL DEFAULT 0);
CREATE TABLE comment (post_id int REFERENCES post, is_hidden boolean DEFAULT false) PARTITION BY LIST (post_id);
CREATE TABLE comment_rest PARTITION OF comment DEFAULT;
CREATE TABLE "Like" (post_id int REFERENCES post);
SELECT community_core.create_counter('comment', 'post_id', 'post', 'comments', filter => 'NOT is_hidden');
SELECT community_core.create_counter('"Like"', 'post_id', 'post', 'likes');
CREATE FUNCTION hide() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE public.comment SET is_hidden = true; RETURN NULL; END';
CREATE TRIGGER hide AFTER INSERT ON comment FOR EACH ROW EXECUTE FUNCTION hide();
INSERT INTO post VALUES (1);

-- Earlier releases did not create this trigger.
DROP TRIGGER maintain_counter_start ON comment;
DROP TRIGGER maintain_counter_start ON comment_rest;
DROP TRIGGER maintain_counter_start ON "Like";
SELECT test.fails('INSERT INTO comment VALUES (1)', '23514');
ALTER TABLE "Like" DISABLE TRIGGER USER;
INSERT INTO "Like" VALUES (1);

RESET ROLE;
SELECT community_core.migrate_modules();
INSERT INTO comment VALUES (1);
INSERT INTO comment_rest VALUES (1);
SELECT test.equal(comments, 0, 'visible comments'), test.equal(likes, 0, 'the upgrade does not recount') FROM post;
SELECT test.equal(array_agg(problem), '{NULL}') FROM community_core.counters() WHERE counter = 'comments';
SELECT test.equal(count(*), 5, 'a disabled counter stays disabled') FROM pg_trigger WHERE tgrelid = '"Like"'::regclass AND tgenabled = 'D';

-- A table that has its triggers is not locked.
BEGIN;
SELECT community_core.migrate_modules();
SELECT test.equal(count(*), 0, 'locks taken by a second upgrade')
FROM pg_locks WHERE pid = pg_backend_pid() AND mode = 'ShareRowExclusiveLock' AND relation = 'comment'::regclass;
COMMIT;
