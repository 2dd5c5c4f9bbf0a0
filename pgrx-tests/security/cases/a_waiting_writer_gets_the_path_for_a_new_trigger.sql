-- modules: none
-- A migration adds the parent's first trigger. Meanwhile, a session that has written before waits
-- for the table, with a snapshot that does not show the trigger.
\ir ../../support/race.sql
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (post_id int REFERENCES posts);
CREATE TABLE versions (likes int);
INSERT INTO posts VALUES (1);
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO versions VALUES (NEW.likes); RETURN NULL; END';
SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes');
SELECT test.dblink_exec('other', $$SET default_transaction_isolation = 'repeatable read'; INSERT INTO likes VALUES (1)$$);

CALL test.race('CREATE TRIGGER keep AFTER UPDATE ON posts FOR EACH ROW EXECUTE FUNCTION keep()', 'INSERT INTO likes VALUES (1)');
SELECT test.equal(error, NULL) FROM test.other;
SELECT test.equal(array_agg(likes), '{2}', 'the versions') FROM versions;
