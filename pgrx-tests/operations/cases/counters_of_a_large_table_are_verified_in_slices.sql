-- modules: none
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0) WITH (autovacuum_enabled = off);
CREATE TABLE likes (post_id int) WITH (autovacuum_enabled = off);
CREATE INDEX ON likes (post_id);
INSERT INTO posts SELECT n, 1 FROM generate_series(1, 30000) n;
INSERT INTO likes SELECT id FROM posts;
SELECT community_core.create_counter('likes', 'post_id', 'posts', 'likes');
CREATE VIEW problem AS SELECT max(problem) FROM community_state.maintenance;
CREATE VIEW reads AS SELECT relname, seq_tup_read + idx_tup_fetch AS rows FROM pg_stat_user_tables WHERE relname IN ('posts', 'likes');
SET session_replication_role = replica;

-- The first verification covers everything. A fault stays until all of the table has passed.
DELETE FROM likes WHERE post_id IN (2, 29999);
CALL community_core.maintain();
SELECT test.equal((TABLE problem), '1 faults');
CALL community_core.maintain();
SELECT test.equal((TABLE problem), '1 faults', 'it stays');
INSERT INTO likes VALUES (2);
CALL community_core.maintain();
SELECT test.equal((TABLE problem), '1 faults', 'the other one');
INSERT INTO likes VALUES (29999);
CALL community_core.maintain();
SELECT test.equal((TABLE problem), NULL);

ANALYZE posts, likes;
SELECT pg_stat_force_next_flush();
CREATE TABLE before AS TABLE reads;
CALL community_core.maintain();
SELECT pg_stat_force_next_flush();
SELECT test.holds(r.rows - b.rows < 7000, format('an idle run reads %s rows of %s', r.rows - b.rows, relname)) FROM reads r JOIN before b USING (relname);
SELECT test.equal(string_agg(level, ' '), 'ok') FROM community_core.status() WHERE check_name = 'verification';

-- Seven slices leave no row out.
CREATE PROCEDURE find(post int) LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM likes WHERE post_id = post;
    FOR run IN 1..7 LOOP
        CALL community_core.maintain();
        EXIT WHEN (TABLE problem) IS NOT NULL;
    END LOOP;
    PERFORM test.equal((TABLE problem), '1 faults', 'post ' || post);
    INSERT INTO likes VALUES (post);
    CALL community_core.maintain();
END $$;
CALL find(30000);
CALL find(1);

INSERT INTO posts VALUES (30001, 5);
CALL community_core.maintain();
SELECT test.equal((TABLE problem), '1 faults', 'a new row is checked at once');
DELETE FROM posts WHERE id = 30001;
CALL community_core.maintain();

-- A daily run has to check everything.
DELETE FROM likes WHERE post_id = 17000;
UPDATE community_state.maintenance SET finished_at = now() - interval '1 day';
CALL community_core.maintain();
SELECT test.equal((TABLE problem), '1 faults');
INSERT INTO likes VALUES (17000);
CALL community_core.maintain();

UPDATE community_state.maintenance SET finished_at = now() - interval '3 days';
CALL community_core.maintain();
SELECT test.equal(string_agg(level || ' ' || round(value / 86400), ' '), 'warn 3') FROM community_core.status() WHERE check_name = 'verification';
