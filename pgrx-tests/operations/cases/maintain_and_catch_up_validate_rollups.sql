-- modules: none
CREATE TABLE "Posts" (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0, latest int);
CREATE TABLE likes (post_id int PRIMARY KEY REFERENCES "Posts");
INSERT INTO "Posts" SELECT generate_series(1, 2500);
INSERT INTO likes SELECT id FROM "Posts";
SELECT community_core.create_rollup('"Posts"', 'likes', 'count(*)', 'likes', validate => false);

-- A run that fails in its second batch keeps the first one, and its place.
ALTER TABLE "Posts" ADD CONSTRAINT obstacle CHECK (id <> 1500 OR likes = 0);
CALL community_core.maintain();
SELECT test.equal(sum(likes), 1000) FROM "Posts";
SELECT test.equal(string_agg(place ->> 1, ' '), '1000') FROM community_state.maintenance_progress;
SELECT test.equal(string_agg(hint, ' '), $$CALL community_core.validate_rollups('public."Posts"')$$) FROM community_core.status() WHERE level = 'error';

ALTER TABLE "Posts" DROP CONSTRAINT obstacle;
CALL community_core.maintain();
SELECT test.equal(sum(likes), 2500) FROM "Posts";
SELECT test.equal(string_agg(check_name, ' '), NULL) FROM community_core.status() WHERE level <> 'ok';

SELECT community_core.create_rollup('"Posts"', 'latest', 'max(post_id)', 'likes', validate => false);
CALL community_core.catch_up();
SELECT test.equal(count(*), 2500) FROM "Posts" WHERE latest = id;
SELECT test.holds(bool_and(validated)) FROM community_core.rollups();
