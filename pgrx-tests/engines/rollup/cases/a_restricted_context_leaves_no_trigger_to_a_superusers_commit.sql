-- modules: none
-- An app role owns tables with two levels of rollups, and a trigger that records current_user. A
-- superuser causes updates through create_rollup, REFRESH MATERIALIZED VIEW and a recount.
GRANT CREATE ON SCHEMA public TO authenticated;
SET ROLE authenticated;
CREATE TABLE band (id int PRIMARY KEY, plays bigint NOT NULL DEFAULT 0);
CREATE TABLE song (id int PRIMARY KEY, band_id int REFERENCES band, plays int NOT NULL DEFAULT 0);
CREATE TABLE play (song_id int REFERENCES song);
CREATE TABLE witness (role name);
INSERT INTO band VALUES (1);
INSERT INTO song VALUES (1, 1);
INSERT INTO play VALUES (1);
CREATE FUNCTION testify() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.witness VALUES (current_user); RETURN NULL; END';
CREATE FUNCTION play_once() RETURNS int LANGUAGE sql AS 'INSERT INTO public.play VALUES (1) RETURNING 1';
CREATE MATERIALIZED VIEW played AS SELECT play_once() WITH NO DATA;
RESET ROLE;
SELECT community_core.create_rollup('band', 'plays', 'sum(plays)', 'song', at_commit => true);
CREATE TRIGGER testify AFTER UPDATE ON band FOR EACH ROW EXECUTE FUNCTION testify();

BEGIN;
SELECT community_core.create_rollup('song', 'plays', 'count(*)', 'play');
SELECT test.equal(plays, 1, 'create_rollup applies what it feeds') FROM band;
REFRESH MATERIALIZED VIEW played;
SELECT test.equal(plays, 2, 'so does a refresh') FROM band;
SET LOCAL session_replication_role = replica;
INSERT INTO play VALUES (1);
SET LOCAL session_replication_role = origin;
SELECT community_core.recount_counters('song');
SELECT test.equal(plays, 3, 'and a recount') FROM band;
COMMIT;
SELECT test.equal(array_agg(role), '{authenticated, authenticated, authenticated}') FROM witness;

CREATE CONSTRAINT TRIGGER later AFTER UPDATE ON band INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION testify();
SELECT test.fails('REFRESH MATERIALIZED VIEW played', '42501', 'deferred trigger');
BEGIN;
SET CONSTRAINTS ALL IMMEDIATE;
REFRESH MATERIALIZED VIEW played;
COMMIT;
SELECT test.equal(array_agg(DISTINCT role), '{authenticated}'), test.equal(count(*), 5, 'calls of the triggers') FROM witness;
