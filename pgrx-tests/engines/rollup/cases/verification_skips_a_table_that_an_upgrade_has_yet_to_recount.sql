-- modules: forum
-- A counter is wrong while a catch-up step claims to recount its table. The step does nothing, so
-- the counter is still wrong afterwards.
CREATE TABLE post (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE "like" (post_id int REFERENCES post);
SELECT community_core.create_rollup('post', 'likes', 'count(*)', '"like"', '{post_id}', protect => false);
INSERT INTO post VALUES (1);
UPDATE post SET likes = 5;

INSERT INTO community_state.catch_up (schema, ordinal, step, statement) VALUES ('forum', 1, 'Recounts public.post.', 'SELECT');
SELECT test.equal(count(*), 0, 'wrong counters reported while the step is pending') FROM community_core.verify_counters();
SELECT test.equal(count(*), 0, 'drift reported while the step is pending') FROM community_core.counter_drift() WHERE wrong > 0;

CALL community_core.catch_up();
SELECT test.equal(count(*), 1, 'wrong counters reported after the step') FROM community_core.verify_counters();
