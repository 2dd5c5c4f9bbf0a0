-- modules: none
-- A song's play count is updated at commit. Transactions combine inserts with SET CONSTRAINTS,
-- savepoints, deferred triggers, a trigger that writes to a foreign table, and DROP EXTENSION.
\ir ../../ddl/session.sql
CREATE TABLE song (id int PRIMARY KEY, plays int NOT NULL DEFAULT 0);
CREATE TABLE play (song_id int REFERENCES song);
CREATE INDEX ON play (song_id);
INSERT INTO song VALUES (1), (2);
SELECT community_core.create_rollup('song', 'plays', 'count(*)', 'play', at_commit => true);
CREATE VIEW figures AS SELECT array_agg(plays ORDER BY id) AS plays FROM song;

-- Django checks its constraints in this way.
BEGIN;
INSERT INTO play VALUES (1);
SET CONSTRAINTS ALL IMMEDIATE;
INSERT INTO play VALUES (1);
SET CONSTRAINTS ALL IMMEDIATE;
SET CONSTRAINTS ALL DEFERRED;
SELECT test.equal(plays, '{0, 0}', 'the changes go on waiting') FROM figures;
COMMIT;
SELECT test.equal(plays, '{2, 0}', 'plays of each song after the commit') FROM figures;

BEGIN;
SET CONSTRAINTS ALL IMMEDIATE;
SAVEPOINT a;
INSERT INTO play VALUES (1);
ROLLBACK TO a;
INSERT INTO play VALUES (2);
SAVEPOINT b;
SET CONSTRAINTS ALL IMMEDIATE;
ROLLBACK TO b;
COMMIT;
SELECT test.equal(plays, '{2, 1}', 'a rollback loses no event') FROM figures;

DO $$ BEGIN INSERT INTO play VALUES (2); COMMIT; PERFORM test.equal(plays, '{2, 2}', 'plays after a commit in a DO block') FROM figures; END $$;

-- A deferred trigger queues itself three times, and then writes the child.
CREATE TABLE queued (rounds int);
CREATE FUNCTION dequeue() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO public.queued SELECT NEW.rounds - 1 WHERE NEW.rounds > 0;
    INSERT INTO public.play SELECT 1 WHERE NEW.rounds = 0;
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER dequeue AFTER INSERT ON queued INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION dequeue();
INSERT INTO queued VALUES (3);
SELECT test.equal(plays, '{3, 2}', 'a deferred trigger writes the child') FROM figures;

CREATE EXTENSION postgres_fdw;
CREATE SERVER charts FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host :'HOST', port :'PORT', dbname :'DBNAME');
CREATE USER MAPPING FOR CURRENT_USER SERVER charts;
CREATE TABLE chart (plays int);
CREATE FOREIGN TABLE far_chart (plays int) SERVER charts OPTIONS (table_name 'chart');
CREATE FUNCTION publish() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    left_open refcursor;
BEGIN
    OPEN left_open FOR SELECT FROM public.song;
    INSERT INTO public.far_chart VALUES (NEW.plays);
    RETURN NULL;
END $$;
CREATE TRIGGER publish AFTER UPDATE ON song FOR EACH ROW EXECUTE FUNCTION publish();
BEGIN;
INSERT INTO play VALUES (1);
INSERT INTO queued VALUES (3);
COMMIT;
SELECT test.equal(array_agg(plays), '{5}', 'one update follows all deferred triggers, and its copy commits') FROM chart;
SELECT test.equal(count(*), 0, 'the commit closes the cursor') FROM pg_cursors;
DROP TRIGGER publish ON song;

-- A writer needs no right on the extension, and a tool that disables every trigger stops nothing.
REVOKE USAGE ON SCHEMA community_core FROM authenticated;
GRANT INSERT ON play TO authenticated;
ALTER TABLE community_core.deferred_work DISABLE TRIGGER ALL;
SELECT test.commits('SET ROLE authenticated; SET CONSTRAINTS ALL IMMEDIATE; INSERT INTO play VALUES (2)');
SELECT test.equal(plays, '{5, 3}', 'plays after the insert by an app role') FROM figures;
SELECT test.equal(count(*), 0, 'rows in deferred_work') FROM community_core.deferred_work;

BEGIN;
INSERT INTO play VALUES (2);
DROP EXTENSION postgres_fdw CASCADE;
INSERT INTO play VALUES (2);
COMMIT;
SELECT test.equal(plays, '{5, 5}', 'another extension is dropped') FROM figures;
BEGIN;
INSERT INTO play VALUES (2);
DROP EXTENSION community_core CASCADE;
COMMIT;
SELECT test.equal(plays, '{5, 6}', 'the extension is dropped') FROM figures;
