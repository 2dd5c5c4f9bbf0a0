-- modules: none
-- Another session holds each table, sequence and row that a write waits for, one after another.
CREATE EXTENSION dblink;
CREATE TABLE posts (id int PRIMARY KEY, score bigint NOT NULL DEFAULT 0, best int, late int NOT NULL DEFAULT 0);
CREATE TABLE votes (post_id int REFERENCES posts, voter int, value int, PRIMARY KEY (post_id, voter));
CREATE INDEX ON votes (post_id, value);
CREATE TABLE choices (chooser int NOT NULL, target int NOT NULL, yes boolean NOT NULL, PRIMARY KEY (chooser, target));
CREATE TABLE matches (id serial, a int NOT NULL, b int NOT NULL, PRIMARY KEY (a, b), CHECK (a < b));
CREATE TABLE consents (user_id int PRIMARY KEY, category text DEFAULT 'benchmarks', enabled boolean DEFAULT true);
CREATE TABLE rents (person int PRIMARY KEY, rent int, town text);
INSERT INTO posts VALUES (1);
INSERT INTO consents VALUES (1);
INSERT INTO rents VALUES (1, 700, 'Ulm');
SELECT community_core.create_rollup('posts', 'score', 'sum(value)', 'votes'),
       community_core.create_rollup('posts', 'best', 'max(value)', 'votes'),
       community_core.create_rollup('posts', 'late', 'count(*)', 'votes', at_commit => true),
       community_core.audit_changes('posts'),
       community_core.create_mutual_choice('choices', '{}', 'chooser', 'target', 'yes', 'matches'),
       community_core.create_benchmark('public.rent', 'SELECT person AS subject, rent AS value, now() AS observed_at, town FROM rents',
           '{town}', consent => 'consents', watch => '{"rents": "person"}');
CREATE TABLE members (id int PRIMARY KEY);
CREATE TABLE notes (id int PRIMARY KEY, member_id int REFERENCES members ON DELETE CASCADE, body text);
CREATE TABLE links (id int PRIMARY KEY, made timestamptz);
CREATE TABLE drafts (body text);
CREATE TABLE quota_usage (user_id uuid, quota text, used int NOT NULL, resets_at timestamptz NOT NULL, PRIMARY KEY (user_id, quota));
CREATE SCHEMA auth CREATE TABLE users (id uuid PRIMARY KEY);
INSERT INTO auth.users (id) VALUES (test.id(1));
INSERT INTO quota_usage VALUES (test.id(1), 'posts', 0, now());
GRANT INSERT ON drafts TO authenticated;
SELECT community_core.audit_changes('notes', erasable => true),
       community_core.create_retention_policy('links', 'made', '1 day', 'delete', name => 'old'),
       community_core.create_value_rules('drafts', '{"body": "text 100"}', quota => 'posts');
SELECT count(*) FROM community_core.declare_people('members');
SELECT test.erase_at_commit();
INSERT INTO members SELECT generate_series(1, 100);
INSERT INTO notes SELECT id, id, 'secret' FROM members;
INSERT INTO links SELECT id, now() - interval '2 days' FROM members;
INSERT INTO votes VALUES (1, 7, 1);

SELECT dblink_connect(name, format('host=%s port=%s dbname=%s user=postgres', :'HOST', :'PORT', current_database()))
FROM unnest('{holder,writer}'::text[]) AS name;
SELECT dblink_exec('holder', 'SET community_core.follow_ddl = off'), dblink_exec('writer', 'SET lock_timeout = 20');
CREATE FUNCTION write_beside(hold text, write text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    state text := '00000';
BEGIN
    PERFORM dblink_exec('holder', format('BEGIN; DO $x$BEGIN %s; END$x$', hold));
    BEGIN
        PERFORM dblink_exec('writer', write);
    EXCEPTION WHEN OTHERS THEN
        state := SQLSTATE;
    END;
    PERFORM dblink_exec('holder', 'ROLLBACK');
    RETURN state;
END $$;
CREATE TEMPORARY TABLE writes (engine, tables, write) AS VALUES
('rollup', '^(posts|votes|audit)',
 'INSERT INTO votes VALUES (1, 7, 1) ON CONFLICT (post_id, voter) DO UPDATE SET value = votes.value + 1'),
('choice', '^(choices|matches)',
 'DELETE FROM choices; DELETE FROM matches; INSERT INTO choices VALUES (2, 1, true), (1, 2, true)'),
('benchmark', '^(rent|consents)', 'UPDATE rents SET rent = rent + 1; UPDATE consents SET enabled = NOT enabled'),
('erasure', '^(members|notes|audit)', 'DELETE FROM members WHERE id = (SELECT min(id) FROM members)'),
('retention', '^(links|.*retention)', $$DO $x$BEGIN
    PERFORM community_core.apply_retention_batch('links', 'old', 1, now(), gen_random_uuid()); END$x$ $$),
('quota', '^(drafts|quota)', $$DO $x$BEGIN
    PERFORM test.be(1); INSERT INTO drafts VALUES ('a'); PERFORM test.be('none'); END$x$ $$);
CREATE TEMPORARY TABLE outcomes AS
SELECT engine, relname, hold, write_beside(hold, write) AS state FROM writes JOIN (
    SELECT relname, format(pattern, oid::regclass) AS hold
    FROM pg_class JOIN (VALUES ('S', 'ALTER SEQUENCE %s CACHE 2'), ('r', 'LOCK TABLE %s'), ('r', 'PERFORM FROM %s FOR UPDATE')) AS how (kind, pattern)
        ON kind = relkind::text
    WHERE relnamespace = 'public'::regnamespace ORDER BY relkind, relname, pattern) AS holds ON relname ~ tables;
SELECT test.holds(state IN ('00000', '55P03'), hold || ': ' || state) FROM outcomes;
SELECT test.equal(state, '55P03', engine || ': ' || hold) FROM outcomes WHERE hold LIKE 'ALTER SEQUENCE audit%' OR relname IN ('posts', 'matches_id_seq');
SELECT test.holds(count(*) FILTER (WHERE state = '55P03') >= 2, engine) FROM writes LEFT JOIN outcomes USING (engine) GROUP BY engine;
SELECT test.equal(write_beside('NULL', write), '00000', engine) FROM writes;
SELECT test.equal(count(*), 0) FROM community_core.verify_counters();
SELECT test.equal(count(*), 0) FROM community_core.verify_audit();
