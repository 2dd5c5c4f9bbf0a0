-- modules: none
-- A column in a counter's filter is renamed while follow_ddl is off. With the setting on again, the
-- parent table is renamed and the column gets its name back.
\ir ../blog.sql
CREATE TABLE measurement (day date) PARTITION BY RANGE (day);
SELECT test.equal(max(detail), NULL, 'a partitioned table is no error') FROM community_core.status() WHERE level = 'error';
SET ROLE anon;
SELECT test.fails('SET community_core.follow_ddl = off', '42501');
RESET ROLE;
SET community_core.follow_ddl = off;
ALTER TABLE comment RENAME hidden TO is_hidden;
SELECT test.equal(max(level), 'warn') FROM community_core.status() WHERE check_name = 'follow_ddl';
RESET community_core.follow_ddl;
SELECT test.holds(max(detail) LIKE '%column hidden does not exist%') FROM community_core.status() WHERE check_name = 'attachment';
-- The old damage refuses no other migration.
ALTER TABLE post RENAME TO article;
ALTER TABLE comment RENAME is_hidden TO hidden;
INSERT INTO comment VALUES (1);
SELECT test.equal(comments, 2, 'comments counted') FROM article;
SELECT test.equal(max(detail), NULL) FROM community_core.status() WHERE level = 'error';
