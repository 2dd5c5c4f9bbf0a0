-- modules: none
-- Two audited rows are deleted, and the deletion is undone. One has an hstore with quotes, a
-- backslash and NULL, and the other an empty hstore.
SET search_path = public, community_core;
CREATE EXTENSION hstore;
CREATE TABLE things (id int PRIMARY KEY, tags hstore);
INSERT INTO things VALUES (1, hstore(ARRAY['a "b"', 'c\d', 'none', NULL, 'word', 'NULL', '=>', ','])), (2, '');
CREATE TEMP TABLE former AS TABLE things;
SELECT count(*) FROM audit_tables();
DELETE FROM things;
SELECT undo_transaction('things', entry) FROM audit_history('things', '1');
SELECT test.equal(count(*), 2, 'rows equal to the originals') FROM things NATURAL JOIN former;
