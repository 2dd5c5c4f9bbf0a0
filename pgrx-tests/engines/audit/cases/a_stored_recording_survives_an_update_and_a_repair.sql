-- release: 0.13.0
-- slow
-- The triggers below are those that 0.13.0 gave a lone partition: not erasable, and with a logged password. Its log
-- rounds times, and has an erasable column that feeds a generated one.
SET search_path = public, community_core;
CREATE SCHEMA older;
CREATE TABLE older.log (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, created_at timestamptz DEFAULT now(), table_name text,
                        record_id text, new_data jsonb);
CREATE TABLE older.users (id int PRIMARY KEY, password text) PARTITION BY LIST (id);
CREATE TABLE older.first_users (LIKE older.users INCLUDING ALL);
SELECT create_audit_log('older.log', erasable => '{new_data}'), audit_changes('older.first_users', 'older.log', erasable => false);
SET community_core.follow_ddl = off;
ALTER TABLE older.users ATTACH PARTITION older.first_users FOR VALUES IN (1, 2);
ALTER TABLE older.log ALTER created_at TYPE timestamptz(3), ADD size int GENERATED ALWAYS AS (length(new_data::text)) STORED;
CREATE VIEW older.times AS SELECT created_at FROM older.log;
UPDATE pg_trigger SET tgargs = convert_to((rtrim(encode(tgargs, 'escape'), '\0')::jsonb - '{exclude,secrets,is_permanent}'::text[]
                                           || '{"accepted": ["password"]}')::text, 'UTF8') || '\x00'::bytea
WHERE tgrelid = 'older.first_users'::regclass AND tgnargs = 1;
\connect
SET search_path = public, community_core;
CREATE VIEW older.stored AS SELECT DISTINCT rtrim(encode(tgargs, 'escape'), '\0')::jsonb AS argument FROM pg_trigger
WHERE tgrelid = 'older.first_users'::regclass AND tgnargs = 1;
SELECT argument AS before FROM older.stored \gset

ALTER EXTENSION community_core UPDATE;
SELECT test.equal(atttypmod, -1, 'the precision after the update') FROM pg_attribute WHERE (attrelid, attname) = ('older.log'::regclass, 'created_at');
ALTER TABLE older.users ADD name text;
ALTER TABLE older.log ADD remark text;
ALTER TABLE older.first_users DISABLE TRIGGER USER;
SELECT audit_changes('older.first_users'), create_audit_log('older.log');
SELECT test.equal(argument, :'before') FROM older.stored;

SELECT format('DROP TRIGGER %I ON older.first_users', tgname) FROM pg_trigger WHERE tgrelid = 'older.first_users'::regclass \gexec
SELECT audit_changes('older.first_users', 'older.log');
SELECT test.equal(argument, :'before') FROM older.stored;
