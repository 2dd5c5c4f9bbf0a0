-- modules: none
-- slow
-- Another session deletes a row after a REPEATABLE READ snapshot, and the transaction inserts its key again. The snapshot then
-- has both rows, and a join on that key stops at either. Under each plan, the values must be right, or 40001 must be raised,
-- after which a retry must succeed.
\ir ../../../support/race.sql
SET search_path = public, community_core;
CREATE TABLE posts (id int PRIMARY KEY, title text, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (post_id int);
CREATE TABLE links (post_id int, tag int, title text, PRIMARY KEY (post_id, tag));
CREATE TABLE zones (id int PRIMARY KEY, within int, depth int NOT NULL DEFAULT 0);
CREATE TABLE replies (id int PRIMARY KEY, reply_to int, answers int NOT NULL DEFAULT 0);
CREATE TABLE polls (id int PRIMARY KEY, voters int NOT NULL DEFAULT 0, total int NOT NULL DEFAULT 0, mean numeric);
CREATE TABLE ballots (poll_id int, stars int NOT NULL);
CREATE INDEX ON likes (post_id);
CREATE INDEX ON zones (within);
CREATE INDEX ON replies (reply_to);
CREATE INDEX ON ballots (poll_id);
INSERT INTO posts SELECT n, n FROM generate_series(1, 300) AS n;
INSERT INTO likes SELECT id FROM posts;
INSERT INTO links SELECT id, 1 FROM posts;
INSERT INTO zones SELECT n, nullif(0, n) FROM generate_series(0, 300) AS n;
INSERT INTO replies SELECT n, n - 150 FROM generate_series(1, 300) AS n;
INSERT INTO polls SELECT generate_series(1, 50);
INSERT INTO ballots SELECT id, 5 FROM polls WHERE id > 1;
SELECT create_rollup('posts', 'likes', 'count(*)', 'likes', '{post_id}'),
       create_rollup('links', 'title', 'max(title)', 'posts', '{id}', '{post_id}'),
       create_rollup('zones', 'depth', 'max(depth + 1)', 'zones', '{id}', '{within}'),
       create_rollup('replies', 'answers', 'count(*)', 'replies', '{reply_to}');
SELECT create_rollup('polls', name, aggregate, 'ballots', '{poll_id}')
FROM (VALUES ('voters', 'count(*)'), ('total', 'sum(stars)'), ('mean', 'avg(stars)')) AS r (name, aggregate);
ANALYZE posts, likes, links, zones, replies, polls, ballots;

-- A sum beside an average must not be added to the sum of the deleted poll.
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT test.dblink_exec('other', 'DELETE FROM polls WHERE id = 1');
SELECT test.fails($$INSERT INTO polls VALUES (1);
    INSERT INTO ballots SELECT 1, 5 FROM generate_series(0, 40);
    INSERT INTO ballots SELECT 1, 5 FROM generate_series(0, 40)$$, '40001');
COMMIT;

CREATE PROCEDURE join_by(wanted text) LANGUAGE sql AS $$
    SELECT set_config('enable_' || method, (method = wanted)::text, true) FROM unnest('{nestloop,hashjoin,mergejoin}'::text[]) AS method
$$;

-- A rehearsal prepares the rollups' statements with one join method. The check of their result is planned later, with another.
CREATE SEQUENCE ids;
CREATE PROCEDURE play(deletion text, insertion text, size int, prepared_by text, checked_by text) LANGUAGE plpgsql AS $$
DECLARE
    id bigint := nextval('ids');
    writes text := format(insertion, id, size);
    has_failed boolean := false;
BEGIN
    DISCARD PLANS;
    CALL join_by(prepared_by);
    EXECUTE format(insertion, -1, size);
    ROLLBACK;

    CALL join_by(checked_by);
    PERFORM test.dblink_exec('other', format(deletion, id));
    BEGIN
        EXECUTE writes;
    EXCEPTION WHEN serialization_failure THEN
        has_failed := true;
    END;
    COMMIT;

    IF has_failed THEN
        EXECUTE writes;
        COMMIT;
    END IF;
    PERFORM test.equal(count(*), 0, format('wrong values after %s by %s and %s', writes, prepared_by, checked_by)) FROM verify_counters();
END $$;

SET default_transaction_isolation = 'repeatable read';
SELECT format('CALL play(%L, %L, %s, %L, %L)', deletion, insertion, size, prepared_by, checked_by)
FROM (VALUES
    ('DELETE FROM links WHERE post_id = %s', 'INSERT INTO links SELECT %s, generate_series(1, %s)'),
    ('DELETE FROM posts WHERE id = %s', 'INSERT INTO posts (id) SELECT %s + 1000 * n FROM generate_series(0, %s) AS n ORDER BY n DESC'),
    ('DELETE FROM zones WHERE id = %s', 'INSERT INTO zones SELECT %s + 1000 * n, 0 FROM generate_series(0, %s) AS n'),
    ('DELETE FROM replies WHERE id = %s', 'INSERT INTO replies SELECT %s + 1000 * n FROM generate_series(0, %s) AS n ORDER BY n DESC')
) AS writes (deletion, insertion), unnest('{9,400}'::int[]) AS size,
  (VALUES ('nestloop', 'hashjoin'), ('hashjoin', 'nestloop'), ('mergejoin', 'hashjoin')) AS methods (prepared_by, checked_by) \gexec
