-- modules: none
-- The application's triggers stamp a bill, count the photos of an album, and give a new album a default cover.
-- The owner, who is no superuser, runs each hint.
\ir ../reverting.sql
SELECT format('GRANT CREATE ON DATABASE %I TO authenticated', current_database()) \gexec
GRANT CREATE ON SCHEMA public TO authenticated;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO authenticated;
SET ROLE authenticated;
CREATE TABLE bills (id int PRIMARY KEY, status text, paid_at timestamptz, note text, updated_at timestamptz);
CREATE TABLE albums (id int PRIMARY KEY, photo_count int DEFAULT 0);
CREATE TABLE photos (id int PRIMARY KEY, album_id int REFERENCES albums DEFERRABLE INITIALLY DEFERRED);
CREATE TABLE covers (album_id int PRIMARY KEY REFERENCES albums ON DELETE CASCADE, color text);
INSERT INTO bills VALUES (1, 'paid', '2021-06-15');
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.updated_at := now();
    IF NEW.status = 'paid' AND OLD.status <> 'paid' THEN
        NEW.paid_at := now();
    END IF;
    RETURN NEW;
END $$;
CREATE FUNCTION tally() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE albums SET photo_count = photo_count + 1 WHERE id = NEW.album_id;
    RETURN NULL;
END $$;
CREATE FUNCTION add_cover() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO covers VALUES (NEW.id); RETURN NULL; END $$;
CREATE TRIGGER stamp BEFORE UPDATE ON bills FOR EACH ROW EXECUTE FUNCTION stamp();
CREATE TRIGGER "Tally" AFTER INSERT ON photos FOR EACH ROW EXECUTE FUNCTION tally();
ALTER TABLE photos ENABLE ALWAYS TRIGGER "Tally";
SELECT audit_tables();
CREATE FUNCTION hinted(said text, call text) RETURNS text LANGUAGE sql
RETURN 'SET ROLE authenticated; ' || replace(substring(said FROM 'BEGIN;.*?COMMIT;'), '<the call>', call);

-- A trigger that sets only updated_at needs no confirmation.
CALL mistake('0', $$UPDATE bills SET note = 'wrong'$$);
SELECT revert('bills') AS revert \gset
\set said `psql -XAtq -c :'revert' 2>&1`
SELECT test.holds(:'said' ~ 'reverted' AND :'said' !~ 'WARNING', :'said');

-- The mistake leaves paid_at as it is, or clears it.
CALL mistake('0', $$UPDATE bills SET status = 'open'$$);
SELECT test.holds(detail ~ '^inexact public.bills: column "paid_at"', detail), hinted(hint, revert('bills')) AS hint FROM refusal(revert('bills')) \gset
\set said `psql -XAtq -c :'hint' 2>&1`
SELECT test.holds(:'said' !~ 'WARNING|ERROR' AND (status, paid_at) = ('paid', '2021-06-15'), :'said') FROM bills;
CALL mistake('0', $$UPDATE bills SET status = 'open', paid_at = NULL$$);
SELECT test.equal(offer, '{inexact public.bills}') FROM refusal(undo());
SELECT format($$SELECT restore_row('bills', '1', %L, %%L, true)$$, entry) AS restore FROM audit_feed('bills') LIMIT 1 \gset
SELECT test.fails(format(:'restore', '{}'), '55000', 'column "paid_at" should have');
SELECT format(:'restore', '{"paid_at": null}') \gexec

INSERT INTO albums VALUES (1);
INSERT INTO photos VALUES (1, 1), (2, 1);
CALL mistake('0', 'DELETE FROM albums; DELETE FROM photos');
BEGIN;
ALTER TABLE albums ADD CHECK (photo_count <= 2);
SELECT test.equal(state, '23514'), hinted(hint, revert('albums')) AS hint FROM refusal(revert('albums')) \gset
ROLLBACK;
\set said `psql -XAtq -c :'hint' 2>&1`
SELECT test.holds(:'said' !~ 'WARNING|ERROR' AND (SELECT photo_count FROM albums) = 2, :'said');
SELECT test.equal(tgenabled, 'A') FROM pg_trigger WHERE tgname = 'Tally';

CREATE TRIGGER add_cover AFTER INSERT ON albums FOR EACH ROW EXECUTE FUNCTION add_cover();
INSERT INTO albums VALUES (2);
UPDATE covers SET color = 'red';
CALL mistake('0', 'DELETE FROM albums WHERE id = 2');
SELECT test.equal((state, violated, detail), ('23505'::text, 'covers_pkey'::text, 'Key (album_id)=(2) already exists.'::text)),
       hinted(hint, revert('albums')) AS hint
FROM refusal(revert('albums')) \gset
\set said `psql -XAtq -c :'hint' 2>&1`
SELECT test.holds(:'said' !~ 'WARNING|ERROR' AND (SELECT color FROM covers) = 'red', :'said');
SELECT test.equal(count(*), 0, 'findings about the audit') FROM status() WHERE level <> 'ok' AND check_name ~ 'audit|record';
