-- modules: none
CREATE TABLE person (id int PRIMARY KEY);
CREATE TABLE topic (id int PRIMARY KEY, title text, last_post_id int,
                    last_poster_id int REFERENCES person ON DELETE SET NULL ON UPDATE CASCADE);
CREATE TABLE post (id int PRIMARY KEY, topic_id int REFERENCES topic, author_id int REFERENCES person ON DELETE SET NULL ON UPDATE CASCADE);
ALTER TABLE topic ADD FOREIGN KEY (last_post_id) REFERENCES post ON DELETE SET NULL;
CREATE INDEX ON post (topic_id, id);
SELECT community_core.create_rollup('topic', 'last_post_id', 'max(id)', 'post');
SELECT community_core.create_rollup('topic', 'last_poster_id', 'last(author_id ORDER BY id)', 'post');
INSERT INTO person VALUES (1), (2), (3);
INSERT INTO topic VALUES (1);
INSERT INTO post VALUES (1, 1, 1), (2, 1, 2), (3, 1, 3);

BEGIN;
UPDATE topic SET title = 'Renamed';
DELETE FROM post WHERE id = 3;
SELECT test.equal((last_post_id, last_poster_id), (2, 2)) FROM topic;
UPDATE person SET id = 20 WHERE id = 2;
SELECT test.equal(last_poster_id, 20) FROM topic;
DELETE FROM person WHERE id = 20;
SELECT test.equal(last_poster_id, NULL) FROM topic;
COMMIT;

-- A trigger that an action fires is no action.
CREATE FUNCTION forget() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE public.topic SET last_post_id = NULL; RETURN NEW; END';
CREATE TRIGGER forget BEFORE UPDATE ON post FOR EACH ROW EXECUTE FUNCTION forget();
DELETE FROM person WHERE id = 1;
UPDATE topic SET last_post_id = NULL;
SELECT test.equal(last_post_id, 2) FROM topic;
SELECT test.equal(count(*), 0) FROM community_core.verify_counters();
