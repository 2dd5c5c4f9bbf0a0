-- modules: none
-- The protected rollup columns of topic are also foreign keys with SET NULL and CASCADE actions.
-- The posts and people that they reference are deleted or get a new id.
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
SELECT test.equal((last_post_id, last_poster_id), (2, 2), 'last post and its author') FROM topic;
UPDATE person SET id = 20 WHERE id = 2;
SELECT test.equal(last_poster_id, 20, 'new id of the last poster') FROM topic;
DELETE FROM person WHERE id = 20;
SELECT test.equal(last_poster_id, NULL) FROM topic;
COMMIT;

-- A trigger that an action fires is no action.
CREATE FUNCTION forget() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE public.topic SET last_post_id = NULL; RETURN NEW; END';
CREATE TRIGGER forget BEFORE UPDATE ON post FOR EACH ROW EXECUTE FUNCTION forget();
DELETE FROM person WHERE id = 1;
UPDATE topic SET last_post_id = NULL;
SELECT test.equal(last_post_id, 2, 'last post after the direct updates') FROM topic;
SELECT test.equal(count(*), 0, 'wrong counters') FROM community_core.verify_counters();

-- The key has two columns and an odd name, and refers to a partitioned table that the parent's owner may not read.
CREATE TABLE account (site int, name text, PRIMARY KEY (site, name)) PARTITION BY LIST (site);
CREATE TABLE account_1 PARTITION OF account FOR VALUES IN (1);
CREATE TABLE account_2 PARTITION OF account FOR VALUES IN (2);
CREATE TABLE room (id int PRIMARY KEY, site int, U&"last\000Aguest" varchar(9),
                   FOREIGN KEY (site, U&"last\000Aguest") REFERENCES account ON DELETE SET NULL (U&"last\000Aguest"));
CREATE TABLE visit (id int PRIMARY KEY, room_id int REFERENCES room, site int, guest text, FOREIGN KEY (site, guest) REFERENCES account ON DELETE CASCADE);
CREATE INDEX ON visit (room_id, id);
ALTER TABLE room OWNER TO pg_monitor;
ALTER TABLE visit OWNER TO pg_monitor;
SELECT community_core.create_rollup('room', E'last\nguest', 'last(guest ORDER BY id)', 'visit');
INSERT INTO account VALUES (1, 'ada'), (1, 'bob'), (2, 'bob');
INSERT INTO room VALUES (1, 1);
BEGIN;
INSERT INTO visit VALUES (1, 1, 1, 'ada'), (2, 1, 1, 'bob');
DELETE FROM account WHERE (site, name) = (1, 'bob');
SELECT test.equal(room::text, '(1,1,ada)') FROM room;
COMMIT;
