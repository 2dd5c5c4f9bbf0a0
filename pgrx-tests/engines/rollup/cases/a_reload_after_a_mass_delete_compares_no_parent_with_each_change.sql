-- modules: none
-- slow
-- The statistics say that the parent table is empty or nearly so when it is loaded again. The plans
-- of the rollups' statements show how many rows their joins have compared in vain.
SET search_path = public, community_core;
CREATE TABLE posts (id int PRIMARY KEY, comments int DEFAULT 0, best int, raters int DEFAULT 0, votes int DEFAULT 0) WITH (autovacuum_enabled = off);
CREATE TABLE comments (post_id int, stars int) WITH (autovacuum_enabled = off);
CREATE TABLE votes (post_id int) WITH (autovacuum_enabled = off);
CREATE INDEX ON comments (post_id, stars);
CREATE INDEX ON votes (post_id);
SELECT create_rollup('posts', name, aggregate, child::regclass, '{post_id}')
FROM (VALUES ('comments', 'count(*)', 'comments'), ('best', 'max(stars)', 'comments'), ('raters', 'count(DISTINCT stars)', 'comments'),
             ('votes', 'count(*)', 'votes')) AS rollups (name, aggregate, child);
CREATE PROCEDURE load() LANGUAGE sql AS $$
    INSERT INTO posts (id) SELECT generate_series(1, 1500);
    INSERT INTO comments SELECT n, n % 5 FROM generate_series(1, 1500) AS n;
    INSERT INTO votes SELECT generate_series(1, 1500);
    UPDATE comments SET stars = stars + 1;
$$;
CREATE PROCEDURE empty() LANGUAGE sql AS 'DELETE FROM comments; DELETE FROM votes; DELETE FROM posts WHERE id <= 1500';
CREATE FUNCTION quadratic_joins(plans text) RETURNS text[]
RETURN ARRAY(SELECT found[1] FROM regexp_matches(plans, 'Join Filter: \d{5,}|CTE Scan.*rows=\d{3,} loops=\d{3,}', 'gn') AS found);
\set explain 'LOAD ''auto_explain''; SET auto_explain.log_min_duration = 0; SET auto_explain.log_analyze = on; SET auto_explain.log_timing = off; SET auto_explain.log_nested_statements = on; SET auto_explain.log_level = warning'

CALL load();
CALL empty();
ANALYZE posts, comments, votes;
\set plans `psql -qX -c :'explain' -c 'CALL load()' 2>&1`
SELECT test.holds(:'plans' ~ 'Update on posts', 'the plans are shown'), test.equal(quadratic_joins(:'plans'), '{}', 'without rows');

INSERT INTO posts (id) VALUES (2001), (2002);
CALL empty();
VACUUM ANALYZE posts, comments, votes;
\set plans `psql -qX -c :'explain' -c 'BEGIN ISOLATION LEVEL REPEATABLE READ; CALL load(); COMMIT' 2>&1`
SELECT test.holds(:'plans' ~ 'Update on posts', 'the plans are shown'), test.equal(quadratic_joins(:'plans'), '{}', 'with two rows');
SELECT test.equal(count(*), 0, 'wrong values') FROM verify_counters();
