-- modules: none
-- slow
\ir ../session.sql
\ir ../blog.sql
CREATE TABLE topic (LIKE post INCLUDING ALL);
INSERT INTO topic VALUES (1);
SELECT community_core.create_counter('comment', 'post_id', 'topic', 'comments');
SELECT test.is_refused('ALTER TABLE post RENAME TO gone; DROP TABLE gone', $$drop_rollup\('public.post', 'comments'$$);
SELECT test.is_refused('CREATE TABLE copy AS TABLE post; DROP TABLE post CASCADE; ALTER TABLE copy RENAME TO post', 'took the name');
SELECT test.is_refused('CREATE TABLE copy AS TABLE comment; DROP TABLE comment; ALTER TABLE copy RENAME TO comment', 'took the name');
SELECT test.is_refused('ALTER TABLE comment DROP post_id CASCADE', 'post_id');
SELECT test.is_refused('ALTER TABLE comment ALTER post_id TYPE text', 'has type text');
DROP TABLE post CASCADE;
INSERT INTO comment VALUES (1);
SELECT test.equal(comments, 2) FROM topic;
DROP TABLE comment;
SELECT test.equal(count(*), 0) FROM pg_trigger WHERE tgrelid = 'topic'::regclass;

CREATE TABLE consent (user_id int, category text, enabled boolean);
CREATE TABLE salary AS SELECT n AS subject, 9 * n AS value, now() AS observed_at FROM generate_series(1, 6) n;
INSERT INTO consent SELECT subject, 'benchmarks', true FROM salary;
SELECT community_core.create_benchmark('pay', 'TABLE salary', consent => 'consent', minimum => 0, maximum => 100);
SELECT community_core.refresh_benchmark('pay');
SELECT test.equal(count(*), 1) FROM pay;
SELECT test.equal(max(detail), NULL) FROM community_core.status() WHERE level = 'error';
SELECT test.is_refused('ALTER TABLE salary DROP value CASCADE', 'drop_benchmark');
SELECT test.is_refused('ALTER TABLE salary RENAME value TO former; ALTER TABLE salary ADD value int', 'still reads the former');
DROP TABLE salary CASCADE;
SELECT test.equal(count(*), 0) FROM pay;
DELETE FROM consent;
