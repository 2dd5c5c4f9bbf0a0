-- modules: none
-- Rollups use constants, as in max(true), and columns qualified with the child table's name. That
-- table is then renamed.
CREATE TABLE post (id int PRIMARY KEY, is_liked boolean NOT NULL DEFAULT false, five int, any_id int, kinds int DEFAULT 0, stars int DEFAULT 0);
CREATE TABLE "Like" (id int PRIMARY KEY, post_id int REFERENCES post, stars int);
INSERT INTO post VALUES (1), (2);
INSERT INTO "Like" VALUES (1, 1, 3);
SELECT community_core.create_rollup('post', 'is_liked', 'max(true)', '"Like"', filter => '"Like".stars > 0');
SELECT community_core.create_rollup('post', 'five', 'min(5)', '"Like"');
SELECT community_core.create_rollup('post', 'any_id', 'last("Like".id ORDER BY true)', '"Like"');
SELECT community_core.create_rollup('post', 'kinds', 'count(DISTINCT 7)', '"Like"');
SELECT community_core.create_sum('"Like"', 'post_id', 'stars', 'post', 'stars', filter => 'public."Like".stars < 5');
INSERT INTO "Like" VALUES (2, 2, 0), (3, 1, 9);
SELECT test.equal(string_agg(post::text, ' ' ORDER BY id), '(1,t,5,3,1,3) (2,f,5,2,1,0)') FROM post;

ALTER TABLE "Like" RENAME TO vote;
DELETE FROM vote WHERE post_id = 1;
SELECT test.equal(post::text, '(1,f,,,0,0)') FROM post WHERE id = 1;
SELECT test.equal(count(*), 0, 'wrong counters') FROM community_core.verify_counters();
SELECT test.fails($$SELECT community_core.create_rollup('post', 'five', 'min(5)', 'vote', filter => 'vote.nothing')$$, '42703');
SELECT test.fails($$SELECT community_core.create_rollup('post', 'five', 'min(5)', 'vote', filter => 'post.id > 0')$$, '42P01');
