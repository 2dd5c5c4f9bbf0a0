-- modules: none
-- slow
SELECT current_database() || '_owner' AS owner \gset
CREATE ROLE :"owner";
ALTER DATABASE :"DBNAME" OWNER TO :"owner";
CREATE TABLE strangers (id int PRIMARY KEY);
CREATE TABLE of_extension (id int PRIMARY KEY);
ALTER TABLE of_extension OWNER TO :"owner";
ALTER EXTENSION plpgsql ADD TABLE of_extension;
SET SESSION AUTHORIZATION :"owner";
SET search_path = public, community_core;
CREATE TABLE "User" (id int PRIMARY KEY, name text, "passwordHash" text, posts int NOT NULL DEFAULT 0, "seen.at" date);
CREATE TABLE "a.b;<log>" (id int PRIMARY KEY, author int REFERENCES "User", views int);
CREATE INDEX ON "a.b;<log>" (author);
SELECT create_rollup('"User"', 'posts', 'count(*)', '"a.b;<log>"');
CREATE TABLE sessions (id int PRIMARY KEY);
CREATE TABLE invitations (token text PRIMARY KEY);
CREATE TABLE _prisma_migrations (id int PRIMARY KEY);
CREATE TABLE joins (a int, b int);
CREATE UNLOGGED TABLE cache (id int PRIMARY KEY);
CREATE TABLE events (id int PRIMARY KEY) PARTITION BY RANGE (id);
CREATE TABLE events_all PARTITION OF events DEFAULT;
CREATE TABLE jobs (id int PRIMARY KEY);
CREATE TABLE ledger (id int PRIMARY KEY);
SELECT create_audit_log('ledger');

SELECT test.fails(format('SELECT audit_tables(%s)', arguments), state, pattern) FROM (VALUES
    ($$'{user}'$$, '42P01', 'tables'), ($$skip => '{public.jobs}'$$, '42P01', 'skip'), ($$schema => 'nowhere'$$, '3F000', 'nowhere'),
    ($$'{jobs}', skip => '{jobs}'$$, '22023', 'both'), ($$exclude => '{name}'$$, '22023', 'table.column'),
    ($$exclude => '{User.nam}'$$, '42703', 'nam'), ($$'{strangers}'$$, '42501', 'owner'), ($$log => 'jobs'$$, '55000', 'jobs'),
    ($$skip => '{events_all}'$$, '22023', 'partition'), ($$skip => NULL$$, '22004', 'skip')) AS wrong (arguments, state, pattern);
SELECT test.equal(count(*), 0) FROM audit_tables('{}');
SELECT test.equal(to_regnamespace('public_audit'), NULL, 'no log without a table');

CREATE TEMP TABLE first AS SELECT * FROM audit_tables(skip => '{jobs}', exclude => '{User.seen.at,a.b;<log>.views}');
SELECT test.equal(string_agg(concat_ws(' ', table_name, recorded, log, nullif(excluded, '{}'), note), E'\n'),
$$public."User" t public_audit.audit_log {passwordHash,posts,seen.at} an undo cannot restore passwordHash, seen.at
public._prisma_migrations f belongs to a migration tool
public."a.b;<log>" t public_audit.audit_log {views} an undo cannot restore views
public.cache f is unlogged
public.events t public_audit.audit_log
public.events_all f is a partition, and follows its table
public.invitations f looks secret
public.jobs f was skipped or stopped; name it to record it
public.joins f has no primary key
public.ledger f belongs to an engine
public.ledger_head f belongs to an engine
public.ledger_seal f belongs to an engine
public.of_extension f belongs to an extension
public.sessions f looks secret
public.strangers f has another owner$$) FROM first;
SELECT test.equal(string_agg(name || '=' || value, ' '), 'lanes=16 compact_seals=on') FROM options('public_audit.audit_log') WHERE is_set;
INSERT INTO "User" VALUES (1, 'Ada', 'secret');
UPDATE "User" SET name = 'Ida';
INSERT INTO "a.b;<log>" VALUES (1, 1);
SELECT test.equal(value, 'changes') FROM options('"User"') WHERE name = 'record';
SELECT test.equal((erased, kept)::text, '(2,0)') FROM erase_audit_record('"User"', '1');

-- With nothing to do, the call writes nothing and blocks no writer.
BEGIN;
SELECT test.equal(ARRAY(SELECT a::text FROM audit_tables() a), ARRAY(SELECT f::text FROM first f));
ROLLBACK;
BEGIN READ ONLY;
SELECT audit_tables(skip => '{jobs}', exclude => '{User.seen.at}');
SELECT count(*) AS locks FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'relation' AND mode <> 'AccessShareLock' \gset
COMMIT;
SELECT test.equal(:locks, 0);

-- After a migration it adds tables, rollups and secrets, and keeps the owner's choices.
SELECT audit_changes('"User"', exclude => '{seen.at}', erasable => false), set_option('"User"', 'record', 'rows');
SELECT set_option('public_audit.audit_log', 'lanes', '2'), stop_audit_changes('events');
ALTER TABLE "User" ADD api_key text, ADD last_post int;
SELECT create_rollup('"User"', 'last_post', 'max(id)', '"a.b;<log>"');
CREATE TABLE tags (id int PRIMARY KEY);
SET community_core.side_schema = 'elsewhere';
SELECT test.equal(string_agg(concat_ws(' ', table_name, log, excluded), ', '),
                  'public."User" public_audit.audit_log {seen.at,passwordHash,api_key,last_post}, public.tags public_audit.audit_log {}')
FROM audit_tables(skip => '{a.b;<log>}') WHERE recorded;
SELECT test.equal(value, 'rows') FROM options('"User"') WHERE name = 'record';
SELECT test.equal(value, '2') FROM options('public_audit.audit_log') WHERE name = 'lanes';
SELECT test.holds(note LIKE '%not erasable%') FROM audit_tables('{User}');

-- A rename restarts no recording.
ALTER TABLE jobs RENAME TO tasks;
ALTER TABLE "a.b;<log>" RENAME TO posts;
ALTER SCHEMA public RENAME TO blog;
SELECT test.equal(count(*), 2) FROM audit_tables(schema => 'blog') WHERE recorded;
SELECT test.equal(min(table_name), 'blog.posts') FROM audit_feed('public_audit.audit_log', operation => 'INSERT', page_size => 1);
ALTER SCHEMA blog RENAME TO public;
ALTER TABLE tasks RENAME TO jobs;

-- Naming a table overrides the defaults, also for later calls.
SELECT audit_tables('{jobs,joins,sessions}');
SELECT test.equal(count(*), 5) FROM audit_tables() WHERE recorded;
SELECT test.equal(note, 'has no primary key, so its entries are not erasable') FROM audit_tables('{joins}');
ALTER TABLE tags DISABLE TRIGGER USER;
SELECT test.equal(count(*), 4) FROM audit_tables() WHERE recorded;
SELECT test.holds(recorded) FROM audit_tables('{tags}');
SELECT test.equal(min(detail), NULL) FROM verify_audit();
SELECT test.equal(min(problem), NULL) FROM attachments();

-- A superuser's call gives a new log to the owner of the tables.
CREATE SCHEMA shop CREATE TABLE orders (id int PRIMARY KEY);
RESET SESSION AUTHORIZATION;
SELECT test.equal(log, 'elsewhere.audit_log') FROM audit_tables(schema => 'shop');
SELECT test.equal(relowner::regrole::text, :'owner') FROM pg_class WHERE oid = 'elsewhere.audit_log'::regclass;
CREATE TABLE shop.items (id int PRIMARY KEY);
SELECT audit_tables(schema => 'shop', log => 'public_audit.audit_log');
RESET community_core.side_schema;
CREATE TABLE shop.carts (id int PRIMARY KEY);
SELECT test.fails($$SELECT audit_tables(schema => 'shop')$$, '22023', 'several logs');
