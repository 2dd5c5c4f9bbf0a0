-- modules: none
-- Aggregates are written as in a recount query, with FILTER and coalesce.
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE TYPE mood AS ENUM ('calm', 'angry');
CREATE TABLE posts (id int PRIMARY KEY, n int DEFAULT 0, top int, mean numeric(4, 2), seen timestamptz, "Worst" mood, flag boolean, label varchar(5));
CREATE TABLE notes (id serial PRIMARY KEY, post_id int REFERENCES posts, shown boolean, points int, at timestamptz, mood mood, label text);
INSERT INTO posts (id) VALUES (1), (2);
INSERT INTO notes (post_id, shown, points) VALUES (1, true, 4), (1, false, 2);
CREATE FUNCTION stored(name text, aggregate text, filter text DEFAULT NULL) RETURNS text LANGUAGE sql AS $$
    SELECT create_rollup('posts', $1, $2, 'notes', filter => $3);
    SELECT definition FROM rollups() WHERE column_name = $1
$$;

SELECT test.equal(string_agg(key || ' ' || actual, ''), '1 4') FROM compare_rollup('posts', 'n', 'coalesce(sum(points) FILTER (WHERE shown), 0)', 'notes');
SELECT test.equal(stored('n', 'count(*) FILTER (WHERE notes.shown)'), stored('n', 'count(*)', 'shown'));
SELECT test.equal(stored('n', 'count(*) FILTER (WHERE shown AND id > 0)', 'points > 1 OR at IS NULL'),
                  stored('n', 'count(*)', 'shown AND id > 0 AND (points > 1 OR at IS NULL)'));
SELECT test.equal(stored('n', format('COALESCE(sum(points), %s)', zero)), stored('n', 'sum(points)'))
FROM unnest(ARRAY['0', '0.00', '0::bigint', $$'0'$$, 'CAST(0 AS numeric(9, 2))']) AS zero;

SELECT test.fails(format('SELECT stored(%L, %L, %L)', name, aggregate, filter), state, pattern)
FROM (VALUES ('n', 'count(*) FILTER (WHERE shown)', 'points', '42804', 'not a condition'),
             ('n', 'count(*) FILTER (WHERE points)', NULL, '42804', ''),
             ('n', 'count(*) FILTER (WHERE at > now())', 'shown', '42P17', ''),
             ('n', 'count(*) FILTER (WHERE id IN (SELECT id FROM posts))', NULL, '42P17', ''),
             ('n', 'coalesce(sum(points), 1)', NULL, '0A000', 'always 0'),
             ('n', 'coalesce(sum(points), 0.4)', NULL, '0A000', 'always 0'),
             ('n', 'coalesce(sum(points), NULL)', NULL, '0A000', 'always 0'),
             ('n', 'coalesce(sum(points), 0, 0)', NULL, '0A000', 'generated column'),
             ('n', 'coalesce(sum(points), count(*))', NULL, '0A000', 'generated column'),
             ('n', 'coalesce(last(points ORDER BY id), 0)', NULL, '0A000', 'inside'),
             ('top', 'coalesce(max(points), 0.5)', NULL, '0A000', 'cannot store'),
             ('top', 'coalesce(max(points), ''none'')', NULL, '0A000', 'cannot store'),
             ('seen', 'coalesce(max(at), ''now'')', NULL, '42P17', 'fixed time'),
             ('flag', 'bool_or(shown)', NULL, '0A000', 'max\(condition\)'),
             ('mean', 'avg(points::float8)', NULL, '42804', '::numeric'),
             ('mean', 'sum(at - at)', NULL, '42804', 'extract\(epoch'))
     AS refused (name, aggregate, filter, state, pattern);

-- If only the default is missing, the hint sets it.
CREATE FUNCTION follow_hint(name text, aggregate text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    hint text;
BEGIN
    PERFORM stored(name, aggregate);
    RAISE '% was accepted without a default', aggregate;
EXCEPTION WHEN feature_not_supported THEN
    GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
    EXECUTE hint;
    PERFORM stored(name, aggregate);
END $$;
SET TIME ZONE 'Asia/Tokyo';
SELECT follow_hint('top', 'coalesce(max(points), -1)'), follow_hint('mean', 'coalesce(avg(points), 2.5)'),
       follow_hint('seen', $$coalesce(max(at), '2000-01-01')$$), follow_hint('Worst', $$coalesce(max(mood), 'calm')$$),
       follow_hint('flag', 'coalesce(max(shown), false)'), follow_hint('label', $$coalesce(min(label), 'it''s')$$);
SELECT test.equal(posts::text, $$(2,0,-1,2.50,"2000-01-01 00:00:00+09",calm,f,it's)$$) FROM posts WHERE id = 2;
