-- modules: none
-- Upserts feed rollups and a mutual choice while JIT compilation is forced. The extension buffers
-- only the columns that it reads, and each table begins with a NOT NULL column that it does not
-- read.
CREATE TABLE post (id int PRIMARY KEY, stars int NOT NULL DEFAULT 0, likes int NOT NULL DEFAULT 0);
CREATE TABLE "like" (id int PRIMARY KEY, gone int, post_id int NOT NULL REFERENCES post, stars int NOT NULL);
ALTER TABLE "like" DROP gone;
CREATE INDEX ON "like" (post_id);
SELECT community_core.create_rollup('post', 'stars', 'sum(stars)', '"like"', at_commit => true);
SELECT community_core.create_counter('"like"', 'post_id', 'post', 'likes');
CREATE TABLE choice (id int PRIMARY KEY, who int NOT NULL, whom int NOT NULL, yes boolean NOT NULL, UNIQUE (who, whom));
CREATE TABLE contact (low int, high int, PRIMARY KEY (low, high), CHECK (low < high));
SELECT community_core.create_mutual_choice('choice', '{}', 'who', 'whom', 'yes', 'contact');
INSERT INTO post VALUES (1), (2);
INSERT INTO "like" VALUES (1, 1, 2);
INSERT INTO choice VALUES (1, 1, 2, false);

SET jit = on;
SET jit_above_cost = 0;
INSERT INTO "like" VALUES (1, 2, 3), (2, 2, 5) ON CONFLICT (id) DO UPDATE SET post_id = excluded.post_id;
INSERT INTO choice VALUES (1, 1, 2, true), (2, 2, 1, true) ON CONFLICT (id) DO UPDATE SET yes = excluded.yes;
RESET jit_above_cost;
SELECT test.equal(array_agg(stars ORDER BY id), '{0,7}', 'stars of each post'), test.equal(array_agg(likes ORDER BY id), '{0,2}', 'likes of each post')
FROM post;
SELECT test.equal(array_agg((low, high)::text), '{"(1,2)"}', 'matched people') FROM contact;
