-- modules: none
-- An application in schema app has triggers that write "seen" without its schema. Its owner is no
-- superuser. The session has a temporary table of that name, and a decoy first in its search path.
CREATE ROLE trigger_owner;
GRANT USAGE ON SCHEMA community_core TO trigger_owner;
GRANT EXECUTE ON ALL ROUTINES IN SCHEMA community_core TO trigger_owner;
CREATE SCHEMA app AUTHORIZATION trigger_owner;
CREATE SCHEMA decoy AUTHORIZATION trigger_owner;
CREATE EXTENSION citext;
SET ROLE trigger_owner;
SET search_path = app, public;
CREATE TABLE seen (name text, path text, role name);
CREATE TABLE decoy.seen (LIKE seen);
CREATE TEMP TABLE seen (LIKE app.seen);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO seen VALUES (TG_TABLE_NAME, current_setting('search_path'), current_user);
    RETURN NULL;
END $$;
CREATE PROCEDURE expect(tables text, claim text) LANGUAGE sql AS $$
    SELECT test.equal(string_agg(DISTINCT name, ' '), tables, claim) FROM app.seen;
    SELECT test.equal(path || ' as ' || role, 'app, public, pg_temp as trigger_owner', claim) FROM app.seen;
    DELETE FROM app.seen;
$$;

CREATE TABLE people (id int PRIMARY KEY, likes int DEFAULT 0);
CREATE TABLE posts (id int PRIMARY KEY, person_id int, likes int DEFAULT 0, tag citext, others int DEFAULT 0) PARTITION BY RANGE (id);
CREATE TABLE posts_1 PARTITION OF posts FOR VALUES FROM (0) TO (10);
CREATE TABLE posts_2 (LIKE posts INCLUDING DEFAULTS);
CREATE TABLE likes (post_id int, year int DEFAULT 1, tag citext) PARTITION BY LIST (year);
CREATE TABLE likes_1 PARTITION OF likes FOR VALUES IN (1);
CREATE TABLE likes_2 (LIKE likes);
CREATE INDEX ON likes (post_id, tag);
CREATE TABLE choices (chooser int NOT NULL, target int NOT NULL, yes boolean NOT NULL DEFAULT true, UNIQUE (chooser, target));
CREATE TABLE matches (a int, b int, UNIQUE (a, b));
CREATE TABLE visits (id int PRIMARY KEY, at date, ip text, name text);
CREATE TABLE clicks (visit_id int REFERENCES visits ON DELETE CASCADE);
CREATE TABLE hits (at date);
CREATE TABLE days (day date PRIMARY KEY, hits bigint);
INSERT INTO people VALUES (1);
INSERT INTO posts VALUES (1, 1), (2, 1);
INSERT INTO likes VALUES (1), (3), (11);
INSERT INTO choices VALUES (1, 2), (2, 1);
INSERT INTO visits VALUES (1, '2000-01-01', '192.0.2.1', 'Ada');
INSERT INTO clicks VALUES (1);
CREATE TRIGGER note AFTER UPDATE ON people FOR EACH STATEMENT EXECUTE FUNCTION note();
CREATE TRIGGER note AFTER UPDATE OF likes ON posts_1 FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER note AFTER UPDATE ON posts_2 FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER note AFTER INSERT OR UPDATE ON matches FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER note AFTER UPDATE ON visits FOR EACH ROW EXECUTE FUNCTION note();
CREATE CONSTRAINT TRIGGER note AFTER DELETE ON clicks INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER note AFTER INSERT ON days FOR EACH ROW EXECUTE FUNCTION note();
RESET ROLE;
SET search_path = decoy, app, public;

-- Rollups.
SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes', '{post_id}');
CALL expect('posts_1', 'the create call');
INSERT INTO likes VALUES (1);
CALL expect('posts_1', 'one child');
INSERT INTO likes VALUES (1), (2);
CALL expect('posts_1', 'several children');
UPDATE likes SET post_id = 1 WHERE post_id = 2;
CALL expect('posts_1', 'a moved child');
INSERT INTO posts VALUES (3, 1);
CALL expect('posts_1', 'a parent that follows its child');

INSERT INTO likes_2 VALUES (1, 2);
ALTER TABLE likes ATTACH PARTITION likes_2 FOR VALUES IN (2);
CALL expect('posts_1', 'attached children');
ALTER TABLE likes DETACH PARTITION likes_2;
CALL expect('posts_1', 'detached children');
INSERT INTO posts_2 VALUES (11, 1);
ALTER TABLE posts ATTACH PARTITION posts_2 FOR VALUES FROM (10) TO (20);
CALL expect('posts_2', 'attached parents');

SET session_replication_role = replica;
INSERT INTO likes VALUES (2);
RESET session_replication_role;
SELECT community_core.recount_counters('posts');
CALL expect('posts_1', 'recount_counters');

-- With public in the path, the operators of citext must not change what a rollup computes.
SELECT community_core.create_rollup('posts', 'tag', 'max(tag)', 'likes', '{post_id}');
-- Release 0.13.0 stored comparisons that cannot name their operator.
SELECT community_core.create_rollup('posts', 'others', $$sum(CASE WHEN tag = 'b' THEN 10 ELSE length(tag) END)$$, 'likes', '{post_id}', filter => $$tag <> 'b'$$);
SELECT regexp_replace(replace(replace(pg_get_triggerdef(oid), 'CREATE', 'CREATE OR REPLACE'), 'OPERATOR(public.<>)', 'IS DISTINCT FROM'),
                      'WHEN \(t.tag OPERATOR\(public.=\) (.*?)\)', 't.tag WHEN \1')
FROM pg_trigger WHERE tgfoid = 'community_core.maintain_counter'::regproc AND tgrelid::regclass::text ~ '^likes' \gexec
INSERT INTO likes VALUES (2, 1, 'a'), (2, 1, 'B'), (2, 1, 'c');
DELETE FROM app.seen;
DELETE FROM likes WHERE tag = 'c';
CALL expect('posts_1', 'a deleted maximum');
SELECT test.equal(count(*), 0, 'wrong values') FROM community_core.verify_counters();
SELECT community_core.drop_rollup('posts', 'others');

SELECT community_core.create_rollup('people', 'likes', 'sum(likes)', 'posts', '{person_id}', at_commit => true, validate => false);
CALL community_core.validate_rollups('people');
CALL expect('people', 'validate_rollups');
BEGIN;
INSERT INTO likes VALUES (1);
CALL expect('posts_1', 'before the commit');
COMMIT;
CALL expect('people', 'at_commit');
SELECT community_core.create_rollup('people', 'likes', 'sum(likes)', 'posts', '{person_id}');
INSERT INTO likes VALUES (1);
CALL expect('people posts_1', 'nested rollups');
TRUNCATE likes;
CALL expect('people posts_1 posts_2', 'TRUNCATE');

-- Pairs.
SELECT community_core.create_canonical_pair('matches', 'a', 'b');
SELECT community_core.create_mutual_choice('choices', '{}', 'chooser', 'target', 'yes', 'matches');
CALL expect('matches', 'existing choices');
INSERT INTO choices VALUES (1, 3), (3, 1), (1, 4);
CALL expect('matches', 'several choices');
INSERT INTO choices VALUES (4, 1);
CALL expect('matches', 'one choice');
INSERT INTO choices VALUES (1, 5, true), (5, 1, false);
UPDATE choices SET yes = true;
CALL expect('matches', 'a changed choice');
SET session_replication_role = replica;
INSERT INTO choices VALUES (1, 6), (6, 1);
RESET session_replication_role;
SELECT community_core.create_mutual_choice('choices', '{}', 'chooser', 'target', 'yes', 'matches');
CALL expect('matches', 'a repeated create call');
DELETE FROM matches;
SELECT community_core.rebuild_mutual_choice('choices', make_matches => true);
CALL expect('matches', 'rebuild_mutual_choice');

-- Retention policies.
SELECT community_core.create_retention_policy('visits', 'at', '1 day', 'null', '["ip"]');
CALL community_core.apply_retention();
CALL expect('visits', 'null');
SELECT community_core.create_retention_policy('visits', 'at', '1 day', 'anonymize', $${"name": "'someone'"}$$);
CALL community_core.apply_retention();
CALL expect('visits', 'anonymize');
SELECT community_core.create_retention_policy('visits', 'at', '1 day', 'delete');
CALL community_core.apply_retention();
CALL expect('clicks', 'a deferred trigger behind a cascade');
SELECT community_core.create_retention_policy('hits', 'at', '1 day', 'summarize', '{"day": "at", "hits": "count(*)"}', 'days');
INSERT INTO hits VALUES ('2000-01-01');
CALL community_core.apply_retention();
CALL expect('days', 'a new row of the summary');
CREATE OR REPLACE TRIGGER note AFTER UPDATE ON days FOR EACH ROW EXECUTE FUNCTION note();
INSERT INTO hits VALUES ('2000-01-01');
CALL community_core.apply_retention();
CALL expect('days', 'an existing row of the summary');

SELECT test.equal(count(*), 0, 'rows in the wrong tables') FROM (TABLE pg_temp.seen UNION ALL TABLE decoy.seen) AS wrong;
SELECT test.equal(problem, NULL) FROM community_core.attachments();
SELECT test.equal(current_setting('search_path'), 'decoy, app, public');
DROP EXTENSION community_core CASCADE;
DROP OWNED BY trigger_owner CASCADE;
DROP ROLE trigger_owner;
