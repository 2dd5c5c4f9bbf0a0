-- modules: none
-- slow
-- A request has a write lock on the child or the parent of a rollup. Migrations that change nothing
-- for the rollup pass it. The others wait for it before they lock the other table.
\ir ../../../support/race.sql
CREATE TABLE posts (id int PRIMARY KEY, likes_seen int, "the ""best"" score" int, n int NOT NULL DEFAULT 0) PARTITION BY LIST (id);
CREATE TABLE posts_1 PARTITION OF posts FOR VALUES IN (1);
CREATE TABLE likes (post_id int, year int, score int, post text, "is ""real""" boolean DEFAULT true) PARTITION BY LIST (year);
CREATE INDEX ON likes (post_id, score);
CREATE TABLE likes_1 PARTITION OF likes FOR VALUES IN (1);
INSERT INTO posts VALUES (1);
SELECT community_core.create_rollup('posts', 'n', 'count(*)', 'likes', '{post_id}', filter => '"is ""real"""');
SELECT community_core.create_rollup('posts', 'the "best" score', 'max(score)', 'likes', '{post_id}');

CREATE PROCEDURE expect(outcome text, written text, migration text) LANGUAGE plpgsql AS $$
BEGIN
    CALL test.race(format('LOCK %s IN ROW EXCLUSIVE MODE', written), migration, format($q$
        SELECT test.equal(CASE WHEN count(*) = 0 THEN 'passes' WHEN bool_or(granted) THEN 'blocks others' ELSE 'waits' END, %L, %L)
        FROM pg_locks JOIN test.other USING (pid) WHERE locktype = 'relation' AND mode ~ 'Exclusive'$q$, outcome, migration));
    PERFORM test.equal(error, NULL, migration) FROM test.other;
    PERFORM test.equal(count(*), 0, 'wrong values after ' || migration) FROM community_core.verify_counters();
END $$;

CALL expect('passes', 'likes', 'ALTER TABLE posts RENAME likes_seen TO views');
CALL expect('passes', 'posts', 'ALTER TABLE likes RENAME post TO remark');
CALL expect('waits', 'likes', 'ALTER TABLE posts RENAME views TO score');
CALL expect('waits', 'likes', 'ALTER TABLE posts RENAME "the ""best"" score" TO best');
CALL expect('waits', 'posts', 'ALTER TABLE likes RENAME "is ""real""" TO is_real');

CREATE TABLE posts_2 (LIKE posts INCLUDING DEFAULTS);
CREATE TABLE likes_2 (LIKE likes INCLUDING DEFAULTS);
CREATE TABLE likes_3 (LIKE likes INCLUDING DEFAULTS) PARTITION BY LIST (post_id);
CREATE TABLE likes_3_all PARTITION OF likes_3 DEFAULT;
CALL expect('passes', 'likes, posts', 'ALTER TABLE likes ATTACH PARTITION likes_3 FOR VALUES IN (3)');
INSERT INTO likes_3_all VALUES (1, 3, 0);
SELECT test.equal(n, 1, 'likes in the attached partition') FROM posts;
ALTER TABLE likes DETACH PARTITION likes_3;
CALL expect('waits', 'posts', 'ALTER TABLE likes ATTACH PARTITION likes_3 FOR VALUES IN (3)');

-- A table whose first row is not committed yet is not empty.
CALL test.race('INSERT INTO likes_2 VALUES (1, 2, 0)', 'ALTER TABLE likes ATTACH PARTITION likes_2 FOR VALUES IN (2)');
SELECT test.equal(n, 2, 'likes after the concurrent load') FROM posts;
DELETE FROM likes;
ALTER TABLE likes DETACH PARTITION likes_2;

-- A transaction that already holds all its locks and reuses its plans must still see the rows of a
-- partition that was attached meanwhile.
CREATE PROCEDURE write_around(statement text, migration text, concurrent_write text) LANGUAGE plpgsql AS $$
BEGIN
    SET LOCAL plan_cache_mode = force_generic_plan;
    FOR step IN 1..4 LOOP
        PERFORM test.dblink_exec('other', CASE step WHEN 4 THEN format('BEGIN; %s; COMMIT; %s', migration, concurrent_write) ELSE 'RESET jit' END);
        IF statement = 'DELETE' THEN
            DELETE FROM likes_1 WHERE score = 10 - step;
        ELSE
            INSERT INTO likes_1 VALUES (6 - step, 1, 1);
        END IF;
    END LOOP;
END $$;
CALL write_around('INSERT', 'ALTER TABLE posts ATTACH PARTITION posts_2 FOR VALUES IN (2)', 'INSERT INTO posts VALUES (2)');
SELECT test.equal((SELECT n FROM posts WHERE id = 2), 1, 'likes of a post in a new partition');

INSERT INTO likes VALUES (1, 1, 9), (1, 1, 8), (1, 1, 7), (2, 1, 6);
CALL write_around('DELETE', 'ALTER TABLE likes ATTACH PARTITION likes_2 FOR VALUES IN (2)', 'INSERT INTO likes VALUES (2, 2, 5)');
SELECT test.equal((SELECT best FROM posts WHERE id = 2), 5, 'the maximum in a new partition');
