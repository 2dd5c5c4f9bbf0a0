-- modules: none
-- slow
-- A session caches a fast path that writes entries without SQL. Between inserts
-- into wallets, the log's indexes, defaults, constraints, triggers and privileges change.
SET search_path = public, community_core;
\ir ../../ddl/session.sql
CREATE TABLE wallets (id serial PRIMARY KEY, cents int);
SELECT audit_changes('wallets');
SELECT set_config('request.jwt.claims', json_build_object('sub', test.id(1))::text, false);
SET track_functions = 'all';
-- Writes a row, and says whether its entry was inserted by SQL.
CREATE FUNCTION needs_sql(cents int DEFAULT 0) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    before bigint := pg_stat_get_xact_function_calls('community_core.audit_append'::regproc);
BEGIN
    INSERT INTO public.wallets (cents) VALUES (cents);
    RETURN pg_stat_get_xact_function_calls('community_core.audit_append'::regproc) IS DISTINCT FROM before;
END $$;

-- The caller's search path has no say, although it is not switched.
CREATE SCHEMA theirs;
CREATE FUNCTION theirs.to_jsonb(anyelement) RETURNS jsonb LANGUAGE sql AS $$ SELECT '"forged"'::jsonb $$;
SET search_path = theirs, pg_catalog, public, community_core;
SELECT test.equal(needs_sql(), false, 'a default log needs no SQL');
SELECT test.equal(new_data, '{"id": 1, "cents": 0}') FROM audit_log;
SET search_path = public, community_core;

CREATE INDEX CONCURRENTLY ON audit_log (actor_id);
SELECT test.commits('CREATE INDEX ON audit_log_seal (entry)');
SELECT set_option('audit_log', 'lanes', '4');
SELECT test.equal(needs_sql(), false, 'nor does it with more indexes, or with an option');
REINDEX INDEX CONCURRENTLY audit_log_seal_person_idx;
SELECT test.dblink_exec('VACUUM FULL audit_log, audit_log_head');
SELECT needs_sql();
SET enable_seqscan = off;
SELECT test.equal(count(*), 3::bigint, 'a new index of the log gets each entry') FROM audit_log WHERE actor_id = test.id(1)::text;
SELECT test.equal(count(*), 3::bigint, 'so does one of the seals') FROM audit_log_seal WHERE entry > 0;
SELECT test.equal(count(*), 3::bigint, 'and a rebuilt one') FROM audit_log_seal
WHERE personal IS NOT NULL AND jsonb_path_query_array(personal, '$[*].person') ? test.id(1)::text;
RESET enable_seqscan;

SELECT test.commits($$ALTER TABLE audit_log ADD origin text, ALTER origin SET DEFAULT 'shop',
    ALTER created_at SET DEFAULT clock_timestamp(), ADD CHECK (new_data ->> 'cents' <> '13')$$);
SELECT test.fails('SELECT needs_sql(13)', '23514');
SELECT test.equal(needs_sql(), false, 'a refused entry does not harm the next');
SELECT test.equal(origin, 'shop', 'a new default applies') FROM audit_log ORDER BY id DESC LIMIT 1;

BEGIN;
SAVEPOINT undone;
CREATE UNIQUE INDEX ON audit_log (id, role);
SELECT needs_sql();
ROLLBACK TO undone;
SELECT test.equal(needs_sql(), false, 'an index that was rolled back is forgotten');
COMMIT;

-- Code of the owner runs as the owner's SQL does, in the log and in its side tables.
CREATE FUNCTION has_safe_path() RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    RETURN current_setting('search_path') = 'pg_catalog, pg_temp';
END $$;
ALTER TABLE audit_log ADD CONSTRAINT own CHECK (has_safe_path()) NOT VALID;
ALTER TABLE audit_log_seal ADD CONSTRAINT own CHECK (has_safe_path()) NOT VALID;
SELECT test.equal(needs_sql(), true, 'a constraint with a function of the owner needs SQL');
ALTER TABLE audit_log DROP CONSTRAINT own;
CREATE TYPE mood AS ENUM ('calm', 'echo');
CREATE FUNCTION compare(text, text) RETURNS int LANGUAGE sql RETURN bttextcmp($1, $2);
CREATE OPERATOR CLASS own FOR TYPE text USING btree AS OPERATOR 3 =, FUNCTION 1 compare(text, text);
CREATE INDEX own ON audit_log (origin own);
SELECT test.equal(needs_sql(), true, 'so does an operator class');
DROP INDEX own;
ALTER TABLE audit_log ALTER origin SET DEFAULT to_jsonb('calm'::mood) ->> 0;
SELECT test.equal(needs_sql(), true, 'and a default that can call a cast of the owner');
ALTER TABLE audit_log ALTER origin SET DEFAULT current_schema;
SELECT test.equal(needs_sql(), true, 'and one that reads the search path');
ALTER TABLE audit_log ALTER origin DROP DEFAULT;
CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'the trigger fired'; END $$;
CREATE TRIGGER own AFTER INSERT ON audit_log FOR EACH STATEMENT EXECUTE FUNCTION refuse();
SELECT test.fails('SELECT needs_sql()', 'P0001', 'the trigger fired');
DROP TRIGGER own ON audit_log;
SELECT test.equal(needs_sql(), false);

-- The rights are those of the table's owner.
GRANT INSERT ON audit_log TO authenticated;
ALTER TABLE wallets OWNER TO authenticated;
SELECT test.equal(needs_sql(), false);
ALTER TABLE audit_log ENABLE ROW LEVEL SECURITY;
SELECT test.fails('SELECT needs_sql()', '42501', 'row-level security');
ALTER TABLE audit_log DISABLE ROW LEVEL SECURITY;
REVOKE INSERT ON audit_log FROM authenticated;
SELECT test.fails('SELECT needs_sql()', '42501', 'permission denied');
ALTER TABLE wallets OWNER TO CURRENT_USER;

-- A cast to json can write to the same table while an entry is computed.
CREATE TABLE moods (id serial PRIMARY KEY, mood mood);
CREATE FUNCTION echo(mood mood) RETURNS json LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO public.moods (mood) SELECT 'calm' WHERE mood = 'echo';
    RETURN to_json(mood::text || ' ' || public.has_safe_path());
END $$;
CREATE CAST (mood AS json) WITH FUNCTION echo;
SELECT audit_changes('moods');
INSERT INTO moods (mood) VALUES ('echo');
INSERT INTO moods (mood) VALUES ('echo');
SELECT test.equal(array_agg(new_data ->> 'mood' ORDER BY record_id), '{echo true, calm true, echo true, calm true}')
FROM audit_log WHERE table_name = 'moods';

SELECT test.equal(count(*), (SELECT count(*) FROM wallets)) FROM audit_log WHERE table_name = 'wallets';
SELECT test.equal(min(detail), NULL) FROM verify_audit();

-- A statement of many rows takes the fast path too, also where a large value needs a query in between. A trigger on a second log
-- forces the ordinary INSERT, which must write the same entries.
RESET ROLE;
CREATE SCHEMA fast;
CREATE SCHEMA slow;
CREATE TABLE fast.notes (id int PRIMARY KEY, body text);
CREATE TABLE slow.notes (LIKE fast.notes INCLUDING ALL);
SELECT audit_tables(schema => 'fast'), audit_tables(schema => 'slow');
CREATE TRIGGER other BEFORE UPDATE ON slow_audit.audit_log FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
CREATE FUNCTION appends_of(schema text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    before bigint := coalesce(pg_stat_get_xact_function_calls('community_core.audit_append'::regproc), 0);
BEGIN
    EXECUTE format($sql$INSERT INTO %1$I.notes SELECT n, repeat('x', CASE n WHEN 700 THEN 1100000 ELSE n END) FROM generate_series(1, 1100) AS n;
                        UPDATE %1$I.notes SET body = CASE WHEN id %% 2 = 0 THEN body ELSE 'changed' END;
                        DELETE FROM %1$I.notes WHERE id > 1000$sql$, schema);
    RETURN coalesce(pg_stat_get_xact_function_calls('community_core.audit_append'::regproc), 0) - before;
END $$;
SELECT test.equal(appends_of('fast'), 0), test.equal(appends_of('slow'), 3);
SELECT test.equal(count(*), 1750, 'equal entries') FROM fast_audit.audit_log f JOIN slow_audit.audit_log s USING (id)
WHERE to_jsonb(f) - '{table_schema,happened_at}'::text[] = to_jsonb(s) - '{table_schema,happened_at}'::text[];
SELECT test.equal(count(*), 0, 'faults') FROM verify_audit('fast_audit.audit_log');

BEGIN;
UPDATE fast.notes SET body = body;
SELECT test.equal(count(*), 0, 'locks on the log after an UPDATE that changed nothing') FROM pg_locks
WHERE pid = pg_backend_pid() AND relation = 'fast_audit.audit_log'::regclass;
COMMIT;
