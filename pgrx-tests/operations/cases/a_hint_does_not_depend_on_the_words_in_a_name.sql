-- modules: none
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE "a; ALTER FUNCTION b" (post_id int REFERENCES posts);
SELECT community_core.create_rollup('posts', 'likes', 'count(*)', '"a; ALTER FUNCTION b"');
CREATE VIEW faults AS SELECT * FROM community_core.status() WHERE level = 'error';
ALTER TABLE "a; ALTER FUNCTION b" DISABLE TRIGGER USER;
SELECT test.equal(count(*), 3), test.equal(count(DISTINCT hint), 1) FROM faults;
SELECT DISTINCT hint FROM faults \gexec

CREATE SCHEMA archive CREATE TABLE versions ();
CREATE FUNCTION "c; d"() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM FROM versions; RETURN NULL; END';
CREATE TRIGGER own AFTER UPDATE ON posts EXECUTE FUNCTION "c; d"();
SELECT test.equal(count(*), 2), test.equal(count(DISTINCT hint), 1) FROM faults;
SELECT DISTINCT hint FROM faults \gexec
SELECT test.equal(count(*), 0) FROM faults;
