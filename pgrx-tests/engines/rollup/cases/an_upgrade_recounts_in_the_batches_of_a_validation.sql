-- modules: forum
-- Both counters of 1,500 posts are wrong, and a RECOUNT step is queued as an upgrade would queue
-- it. One batch runs, and then the rest.
CREATE TABLE post (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0, replies int NOT NULL DEFAULT 0);
CREATE TABLE "like" (post_id int PRIMARY KEY REFERENCES post);
CREATE TABLE reply (post_id int PRIMARY KEY REFERENCES post);
ALTER TABLE post OWNER TO pg_database_owner;
ALTER TABLE "like" OWNER TO pg_database_owner;
ALTER TABLE reply OWNER TO pg_database_owner;
INSERT INTO post SELECT generate_series(1, 1500);
INSERT INTO "like" SELECT id FROM post;
SELECT community_core.create_rollup('post', counter, 'count(*)', child::regclass, protect => false)
FROM (VALUES ('"like"', 'likes'), ('reply', 'replies')) AS counters (child, counter);
UPDATE post SET likes = 5, replies = 5;

INSERT INTO community_state.catch_up (schema, ordinal, step, statement) VALUES ('forum', 1, 'Recounts public.post.', 'RECOUNT public.post');
SELECT community_core.catch_up_batch();
SELECT test.equal(count(*), 1000, 'posts corrected by one batch') FROM post WHERE likes = 1;
CALL community_core.catch_up();
SELECT test.equal(count(*), 1500, 'posts corrected in all') FROM post WHERE (likes, replies) = (1, 0);
SELECT test.equal(count(*), 0, 'steps left') FROM community_state.catch_up;
