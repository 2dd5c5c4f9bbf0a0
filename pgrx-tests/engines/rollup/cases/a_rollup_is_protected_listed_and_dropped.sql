-- modules: none
-- The table post starts with a wrong comment count and gets three rollups. Direct writes to their
-- columns, invalid aggregates, dropped triggers and drop_rollup follow.
CREATE DOMAIN money2 AS numeric(8, 2);
CREATE TABLE post (id int PRIMARY KEY, title text, comments int NOT NULL, tips money2 DEFAULT 0, last_at timestamptz, made date NOT NULL DEFAULT now());
CREATE TABLE comment (id serial PRIMARY KEY, post_id int REFERENCES post, tip numeric(8, 3), at timestamptz, extra json);
INSERT INTO post VALUES (1, 'a', 2), (2, 'b', 0);
INSERT INTO comment (post_id, at) VALUES (1, '2026-01-01');
SELECT test.equal(string_agg(c::text, ' '), '(1,2,1)', 'key, stored count and true count')
FROM community_core.compare_rollup('post', 'comments', 'count(*)', 'comment') c;
SELECT test.equal(sum(comments), 2, 'stored count after the comparison') FROM post;

SELECT community_core.create_rollup('post', 'comments', 'count(*)', 'comment');
SELECT community_core.create_rollup('post', 'tips', 'sum(tip)', 'comment');
SELECT community_core.create_rollup('post', 'last_at', 'max(at)', 'comment');
UPDATE post SET comments = 9, title = 'c', last_at = NULL;
INSERT INTO post VALUES (1, 'd', NULL), (3, 'e', NULL) ON CONFLICT (id) DO UPDATE SET comments = excluded.comments;
SELECT test.equal(array_agg(comments ORDER BY id), '{1, 0, 0}', 'comments of each post'), test.equal(max(last_at), '2026-01-01') FROM post;
INSERT INTO comment (post_id, tip) VALUES (2, 0.004);
INSERT INTO comment (post_id, tip) VALUES (2, 0.004);
SELECT test.equal(tips::numeric, 0.01, 'a domain that rounds is recounted') FROM post WHERE id = 2;

SELECT test.fails(format('SELECT community_core.create_rollup(''post'', %L, %L, ''comment'')', name, aggregate), state, pattern)
FROM (VALUES ('title', 'string_agg(id::text, '','')', '0A000', 'count\(DISTINCT x\)'), ('title', 'last(id)', '0A000', ''),
             ('title', 'max(id) + 1', '0A000', ''), ('title', 'max(id) FILTER (WHERE true) OVER ()', '0A000', ''), ('title', 'sum(*)', '0A000', ''),
             ('title', 'max(id + random())', '42P17', ''), ('title', 'max(extra)', '42804', 'sorted'), ('last_at', 'max(id)', '42804', ''),
             ('made', 'max(date ''2026-01-01'' + id)', '22023', 'constant'), ('title', 'max(nothing)', '42703', ''))
     AS bad (name, aggregate, state, pattern);
CREATE TABLE view (post_id int, day int) PARTITION BY LIST (day);
CREATE TABLE view_1 PARTITION OF view FOR VALUES IN (1);
SELECT test.fails($$SELECT community_core.create_rollup('post', 'title', 'max(day)', 'view')$$, '42830', 'child_key');
SELECT test.fails($$SELECT community_core.create_rollup('post', 'title', 'max(day)', 'view_1', '{post_id}')$$, '0A000', 'partitioned');

-- The hint of status() ends a problem.
DROP TRIGGER maintain_counter_insert ON comment;
DROP TRIGGER zz_protect_rollups ON post;
INSERT INTO comment (post_id, at) VALUES (3, '2026-02-01');
SELECT test.equal(count(*), 2, 'wrong values after a missed insert') FROM community_core.verify_counters();
SELECT hint FROM community_core.status() WHERE check_name = 'counter_problem' \gexec
SELECT test.equal(count(*), 0, 'wrong values after the hint') FROM community_core.verify_counters();
SELECT test.equal(count(*), 3, 'healthy, protected rollups') FROM community_core.rollups() WHERE problem IS NULL AND protect;

SELECT community_core.drop_rollup('post', name) FROM unnest('{comments, tips, last_at}'::text[]) name;
SELECT test.equal(count(*), 0, 'triggers left') FROM pg_trigger WHERE tgrelid IN ('post'::regclass, 'comment'::regclass) AND NOT tgisinternal;
SELECT test.fails($$SELECT community_core.drop_rollup('post', 'tips')$$, '42704');
