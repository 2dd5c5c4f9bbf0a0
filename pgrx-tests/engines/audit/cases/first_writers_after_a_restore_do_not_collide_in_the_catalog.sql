-- modules: none
-- A log's side tables lack their pg_depend rows, as after a restore. Three concurrent REPEATABLE
-- READ transactions then write the first entries.
CREATE EXTENSION dblink;
CREATE TABLE a (id int PRIMARY KEY);
CREATE TABLE b (id int PRIMARY KEY);
CREATE TABLE c (id int PRIMARY KEY);
SELECT community_core.audit_changes(name) FROM unnest('{a,b,c}'::regclass[]) AS name;
-- A dump carries no dependency of a side table on its log.
CREATE VIEW bindings AS SELECT objid FROM pg_depend
WHERE (classid, refobjid, deptype) = ('pg_class'::regclass, 'audit_log'::regclass, 'i') AND objid IN (SELECT oid FROM pg_class WHERE relkind = 'r');
DELETE FROM pg_depend WHERE (refobjid, deptype) = ('audit_log'::regclass, 'i') AND objid IN (TABLE bindings);

-- Each writer has a snapshot in which the side tables are unbound.
SELECT dblink_connect(name, format('dbname=%s user=%s host=%s port=%s', current_database(), current_user, :'HOST', :'PORT')),
       dblink_exec(name, format('SET lock_timeout = ''2s''; BEGIN ISOLATION LEVEL REPEATABLE READ; INSERT INTO %s VALUES (1)', name))
FROM unnest('{a,b,c}'::text[]) AS name;
SELECT dblink_exec('a', 'COMMIT');
SELECT dblink_exec('b', format('PREPARE TRANSACTION %L', current_database()));
SELECT dblink_exec('c', 'COMMIT', false) AS outcome \gset
SELECT dblink_exec('b', format('COMMIT PREPARED %L', current_database()));
SELECT test.equal(:'outcome'::text, 'COMMIT');
SELECT test.equal(count(*), 2, 'side tables that depend on the log') FROM bindings;
SELECT test.equal(count(*), 3, 'entries in the log') FROM audit_log;
