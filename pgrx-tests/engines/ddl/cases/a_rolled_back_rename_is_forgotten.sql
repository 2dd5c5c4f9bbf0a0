-- modules: none
-- The tables and columns of a comment counter are renamed and dropped. Some of these changes are
-- rolled back, to a savepoint or with their transaction.
\ir ../blog.sql
BEGIN ISOLATION LEVEL REPEATABLE READ;
ALTER TABLE comment RENAME post_id TO first;
SAVEPOINT tried;
ALTER TABLE comment RENAME first TO second;
DROP TABLE post CASCADE;
ROLLBACK TO tried;
ALTER TABLE post RENAME TO article;
INSERT INTO comment VALUES (1);
COMMIT;
BEGIN;
ALTER TABLE comment DROP first;
ROLLBACK;
ALTER TABLE comment RENAME hidden TO is_hidden;
INSERT INTO comment VALUES (1, false), (1, true);
SELECT test.equal(comments, 3, 'comments counted') FROM article;
SELECT community_core.create_counter('comment', 'first', 'article', 'comments', filter => 'NOT is_hidden');
SELECT test.equal(count(*), 1, 'calling again adds no second counter') FROM community_core.counters();
