-- modules: none
-- slow
-- Nobody has touched the values since each mistake, and the log has them. The application's triggers keep save times, versions
-- and counts, and fill a skipped outbox. A worker empties a skipped queue. The owner is no superuser.
\ir ../reverting.sql
SELECT format('GRANT CREATE ON DATABASE %I TO authenticated', current_database()) \gexec
GRANT CREATE ON SCHEMA public TO authenticated;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO authenticated;
SET ROLE authenticated;
CREATE TABLE shelves (id int PRIMARY KEY, albums int DEFAULT 0);
CREATE TABLE albums (id int PRIMARY KEY, shelf_id int DEFAULT 1 REFERENCES shelves, title text, photos int DEFAULT 0, likes int DEFAULT 0,
                     version int DEFAULT 0, updated_at timestamptz, changed_at timestamptz, views int DEFAULT 0, words tsvector);
CREATE TABLE photos (id int PRIMARY KEY, album_id int REFERENCES albums ON UPDATE CASCADE, size int, updated_at timestamptz);
CREATE TABLE likes (id int PRIMARY KEY, album_id int REFERENCES albums ON UPDATE CASCADE ON DELETE CASCADE);
CREATE TABLE outbox (id serial PRIMARY KEY, event text, is_latest boolean DEFAULT true);
CREATE TABLE jobs (id serial PRIMARY KEY);
CREATE INDEX ON likes (album_id);
CREATE INDEX ON albums (shelf_id);
SELECT create_rollup('albums', 'likes', 'count(*)', 'likes'), create_rollup('shelves', 'albums', 'count(*)', 'albums');

CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.updated_at := clock_timestamp(); RETURN NEW; END $$;
CREATE FUNCTION save() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.version := OLD.version + 1;
    NEW.changed_at := clock_timestamp();
    NEW.words := to_tsvector('simple', NEW.title);
    RETURN NEW;
END $$;
CREATE FUNCTION tally() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE public.albums SET photos = photos - 1 WHERE id = OLD.album_id;
    UPDATE public.albums SET photos = photos + 1 WHERE id = NEW.album_id;
    RETURN NULL;
END $$;
CREATE FUNCTION announce() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE public.outbox SET is_latest = false;
    INSERT INTO public.outbox (event) VALUES (TG_OP);
    RETURN NULL;
END $$;
CREATE TRIGGER touch BEFORE INSERT OR UPDATE ON albums FOR EACH ROW EXECUTE FUNCTION touch();
CREATE TRIGGER touch BEFORE INSERT OR UPDATE ON photos FOR EACH ROW EXECUTE FUNCTION touch();
CREATE TRIGGER save BEFORE UPDATE ON albums FOR EACH ROW EXECUTE FUNCTION save();
CREATE TRIGGER tally AFTER INSERT OR UPDATE OF album_id OR DELETE ON photos FOR EACH ROW EXECUTE FUNCTION tally();
CREATE TRIGGER announce AFTER INSERT OR UPDATE OR DELETE ON albums FOR EACH ROW EXECUTE FUNCTION announce();
INSERT INTO shelves VALUES (1);
INSERT INTO albums (id, title) VALUES (1, 'Sea'), (2, 'Hills'), (3, 'Empty'), (4, 'Plain');
INSERT INTO photos VALUES (1, 1, 10), (2, 1, 20), (3, 2, 30);
INSERT INTO likes VALUES (1, 1), (2, 3);
SELECT audit_tables(tables => '{albums, photos, likes}', skip => '{outbox, jobs}', exclude => '{albums.views, albums.words}');

CREATE VIEW everything AS
SELECT jsonb_agg(one - '{version, updated_at, changed_at, views, words}'::text[] ORDER BY name, one -> 'id')
FROM (SELECT 'albums', to_jsonb(t) FROM albums t UNION ALL SELECT 'photos', to_jsonb(t) FROM photos t
      UNION ALL SELECT 'likes', to_jsonb(t) FROM likes t UNION ALL SELECT 'shelves', to_jsonb(t) FROM shelves t) rows (name, one);
CREATE PROCEDURE is_one_call(VARIADIC statements text[]) LANGUAGE plpgsql AS $$
DECLARE
    before jsonb := (TABLE everything);
BEGIN
    CALL mistake('0', VARIADIC statements);
    CALL later('worker', 'DELETE FROM jobs');
    PERFORM test.equal(state, NULL, statements::text || detail) FROM refusal(undo());
    PERFORM test.equal((TABLE everything), before, statements::text);
END $$;

CALL is_one_call($$UPDATE albums SET title = 'Test', views = views + 1; INSERT INTO jobs DEFAULT VALUES$$);
CALL is_one_call('UPDATE photos SET size = 0');
CALL is_one_call('DELETE FROM likes');
CALL is_one_call('INSERT INTO likes VALUES (3, 2), (4, 2)');
CALL is_one_call('DELETE FROM albums WHERE id = 3');
CALL is_one_call('UPDATE albums SET id = 30 WHERE id = 3');
CALL is_one_call('DELETE FROM photos WHERE id = 1');
CALL is_one_call('INSERT INTO photos VALUES (4, 1), (5, 4)');
CALL is_one_call('UPDATE photos SET album_id = 4 WHERE id < 3');
CALL is_one_call($$INSERT INTO albums (id, title) VALUES (5, 'Import')$$, 'INSERT INTO photos VALUES (6, 5), (7, 5)', 'DELETE FROM photos WHERE id = 3');
CALL is_one_call('DELETE FROM photos; DELETE FROM albums');
CALL is_one_call('WITH album AS (DELETE FROM albums WHERE id = 1) DELETE FROM photos WHERE album_id = 1');

-- An audited outbox and an audited queue need an item each.
SELECT audit_tables(tables => '{outbox, jobs}');
CALL mistake('0', $$UPDATE albums SET title = 'Test'; INSERT INTO jobs DEFAULT VALUES$$);
CALL later('worker', 'DELETE FROM jobs');
SELECT test.equal(offer, '{skip public.jobs, skip public.outbox}') FROM refusal(undo());
SELECT test.equal(state, NULL, detail) FROM refusal(undo('{skip jobs, skip outbox}'));
