-- modules: none
-- slow
-- The parent has BEFORE triggers that read a count, guard it, or skip the row. Its owner is no superuser.
SET search_path = public, community_core;
GRANT CREATE ON SCHEMA public TO authenticated;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO authenticated;
SET ROLE authenticated;
CREATE TABLE posts (id int, reports int NOT NULL DEFAULT 0, reason text, loose int DEFAULT 0, is_hidden boolean, PRIMARY KEY (id));
CREATE TABLE reports (id serial PRIMARY KEY, post_id int REFERENCES posts, reason text);
CREATE TABLE views (post_id int REFERENCES posts);
CREATE INDEX ON reports (post_id, id);
CREATE INDEX ON views (post_id);
SELECT create_rollup('posts', 'reports', 'count(*)', 'reports'), create_rollup('posts', 'reason', 'last(reason ORDER BY id)', 'reports'),
       create_rollup('posts', 'loose', 'count(*)', 'views', protect => false);
CREATE VIEW first_triggers AS SELECT count(*) FROM pg_trigger WHERE tgrelid = 'posts'::regclass AND tgname = '!protect_rollups';
SELECT test.equal(count, 0, 'first triggers of a parent without triggers') FROM first_triggers;

CREATE FUNCTION hide() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.is_hidden := NEW.reports >= 3; RETURN NEW; END';
CREATE FUNCTION guard() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.reports := OLD.reports; NEW.reason := ''guarded''; RETURN NEW; END';
CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
CREATE TRIGGER "Hide" BEFORE INSERT OR UPDATE ON posts FOR EACH ROW EXECUTE FUNCTION hide();
CREATE TRIGGER guard BEFORE UPDATE ON posts FOR EACH ROW EXECUTE FUNCTION guard();
INSERT INTO posts (id, reports) SELECT n, 9 FROM generate_series(1, 4) AS n;
SELECT test.equal(bool_or(is_hidden), false, 'a new post with an invented count is hidden') FROM posts;

CREATE FUNCTION act(post int, draw float8) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    CASE WHEN draw < 0.3 THEN INSERT INTO reports (post_id, reason) VALUES (post, draw);
         WHEN draw < 0.4 THEN INSERT INTO reports (post_id, reason) SELECT id, draw FROM posts;
         WHEN draw < 0.6 THEN DELETE FROM reports WHERE id = (SELECT max(id) FROM reports WHERE post_id = post);
         WHEN draw < 0.7 THEN UPDATE reports SET post_id = post WHERE id % 5 = post;
         WHEN draw < 0.73 THEN TRUNCATE reports;
         ELSE UPDATE posts SET reports = draw * 100 - 80 WHERE id = post;
    END CASE;
    PERFORM test.equal((p.reports, p.reason, p.is_hidden), (count(r)::int, (array_agg(r.reason ORDER BY r.id DESC))[1], count(r) >= 3))
    FROM posts p LEFT JOIN reports r ON r.post_id = p.id GROUP BY p.id;
END $$;
SELECT setseed(0.197);
SELECT format('SELECT act(%s, %s)', 1 + floor(4 * random()), random()) FROM generate_series(1, test.short_or_long(80, 800)) \gexec

-- A cancelled update fails the child's write, unless the rollup is not protected.
\set report 'INSERT INTO reports (post_id) VALUES (1)'
CREATE TRIGGER skip BEFORE UPDATE ON posts FOR EACH ROW EXECUTE FUNCTION skip();
SELECT test.fails(:'report', '23000', 'cancelled');
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT test.fails(:'report' || ', (2)', '23000', 'cancelled');
COMMIT;
INSERT INTO views VALUES (1);
SELECT test.equal(loose, 0, 'views') FROM posts WHERE id = 1;

-- Triggers that fire after ours are judged by what was stored.
ALTER TRIGGER skip ON posts RENAME TO zzz_skip;
SELECT test.fails(:'report', '23000', 'cancelled');
DROP TRIGGER zzz_skip ON posts;
ALTER TRIGGER "Hide" ON posts RENAME TO zzz_hide;
:report;
ALTER TRIGGER guard ON posts RENAME TO zzz_guard;
SELECT test.fails(:'report', '23000', 'changed');
DROP TRIGGER zzz_guard ON posts;
CREATE TRIGGER zzz_guard BEFORE UPDATE OF is_hidden ON posts FOR EACH ROW EXECUTE FUNCTION guard();
UPDATE posts SET is_hidden = true;
SELECT test.equal(string_agg(counter, ' '), 'loose', 'wrong values') FROM verify_counters('posts');

-- A parent from an earlier release lacks the first trigger. It is reported, and gets it in the upgrade.
DROP TRIGGER "!protect_rollups" ON posts;
SELECT test.holds(problem ~ '!protect_rollups', problem) FROM rollups() WHERE definition ~ 'last';
RESET ROLE;
SELECT FROM migrate_modules();
SELECT test.equal(count, 1, 'first triggers after the upgrade') FROM first_triggers;

-- An attached partition brings a trigger of its own.
SET ROLE authenticated;
CREATE TABLE topics (id int PRIMARY KEY, reports int DEFAULT 0, reason text) PARTITION BY LIST (id);
CREATE TABLE all_topics (reason text, reports int, id int NOT NULL);
CREATE TRIGGER guard BEFORE UPDATE ON all_topics FOR EACH ROW EXECUTE FUNCTION guard();
SELECT create_rollup('topics', 'reports', 'count(*)', 'views', '{post_id}', at_commit => true);
ALTER TABLE topics ATTACH PARTITION all_topics DEFAULT;
INSERT INTO topics VALUES (1);
INSERT INTO views VALUES (1);
SELECT test.equal(reports, 2, 'views of the topic') FROM topics;
