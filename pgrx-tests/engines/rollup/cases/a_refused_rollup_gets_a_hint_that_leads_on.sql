-- modules: none
-- Calls read another table, pass an array as the key, qualify the column, or omit double quotes.
SET search_path = public, community_core;
CREATE TABLE threads (id int PRIMARY KEY, deleted_at timestamptz, tags text[], score int);
CREATE TABLE tags (name text PRIMARY KEY, used int NOT NULL DEFAULT 0);
CREATE TABLE taggings (id serial PRIMARY KEY, thread_id int REFERENCES threads, tag text REFERENCES tags, "likeCount" int);
\set copy 'create_rollup\\(''public.taggings'', .*''public.threads'', child_key => ARRAY\\[''id''\\], parent_key => ARRAY\\[''thread_id''\\], at_commit => true\\)'

SELECT test.fails(format('SELECT %s', call), '42P01', 'missing FROM-clause entry for table "threads".*' || :'copy' || '.*generated column')
FROM unnest(ARRAY[$$create_rollup('tags', 'used', 'count(*)', 'taggings', filter => 'threads.deleted_at IS NULL')$$,
                  $$create_rollup('tags', 'used', 'count(*) FILTER (WHERE threads.deleted_at IS NULL)', 'taggings')$$,
                  $$compare_rollup('tags', 'used', 'sum(threads.score)', 'taggings')$$,
                  $$create_counter('taggings', '{tag}', 'tags', 'used', '{name}', filter => 'threads.deleted_at IS NULL')$$]) AS call;
SELECT test.fails(format($$SELECT create_rollup('tags', 'used', %L, 'taggings')$$, aggregate), '42P17', 'can change while.*' || :'copy')
FROM unnest(ARRAY['count(*) FILTER (WHERE thread_id IN (SELECT id FROM threads))', 'sum((SELECT score FROM threads WHERE id = thread_id))']) AS aggregate;
SELECT test.fails($$SELECT create_rollup('tags', 'used', 'sum(boards.score)', 'taggings')$$, '42P01', 'create_rollup\(''taggings'', ''is_live''');
SELECT test.fails($$SELECT create_rollup('tags', 'used', 'count(*)', 'taggings', filter => 'now()::text = ''SELECT ''')$$, '42P17', 'IMMUTABLE');

SELECT test.fails($$SELECT create_rollup('tags', 'used', 'count(*)', 'threads')$$, '42830', 'link table');
SELECT test.fails($$SELECT create_rollup('tags', 'used', 'count(*)', 'threads', '{tags}')$$, '42804', 'does not compare.*link table.*recipe');
SELECT test.fails($$SELECT create_rollup('tags', 'used', 'count(*)', 'threads', '{score}')$$, '42804', 'same type');

SELECT test.fails(format($$SELECT create_rollup('tags', %L, 'count(*)', 'taggings')$$, name), '42703', 'Pass ''used'' as')
FROM unnest(ARRAY['tags.used', 'public.tags."Used"']) AS name;
SELECT test.fails(format($$SELECT create_rollup('tags', 'used', %L, 'taggings', filter => %L)$$, aggregate, filter), '42703', 'Write "likeCount" with its double quotes')
FROM (VALUES ('sum(likeCount)', NULL), ('sum(taggings.likeCount)', NULL), ('count(*)', 'likeCount > 0')) AS calls (aggregate, filter);
SELECT test.fails($$SELECT create_rollup('tags', 'used', 'sum("likeCount" + missing)', 'taggings')$$, '42703', '^(?!.*double quotes)');

-- The copy gets the timing of the table's other rollups, because mixed timings can deadlock.
CREATE INDEX ON taggings (thread_id);
SELECT create_rollup('taggings', 'likeCount', 'max(score)', 'threads', '{id}', '{thread_id}');
SELECT test.fails($$SELECT create_rollup('tags', 'used', 'sum(threads.score)', 'taggings')$$, '42P01', 'same at_commit.*at_commit => false');
