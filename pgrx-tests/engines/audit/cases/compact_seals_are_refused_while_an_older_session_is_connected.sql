-- modules: none
-- slow
\ir ../../ddl/session.sql
SELECT current_database() || '_sealer' AS owner \gset
CREATE ROLE :"owner";
GRANT CREATE ON DATABASE :"DBNAME" TO :"owner";
GRANT USAGE ON SCHEMA community_core TO :"owner";
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO :"owner";
SELECT pid FROM test.dblink('SELECT pg_backend_pid()') AS other (pid int) \gset

-- Only this database gets a newly installed file, because other tests use the library.
SELECT setting || '/community_core.so' AS installed FROM pg_config WHERE name = 'PKGLIBDIR' \gset
\set copy `mktemp --suffix .so`
\set copied `install -m 755 :'installed' :'copy'`
UPDATE pg_proc SET probin = :'copy' WHERE probin ~ 'community_core';
SELECT format('SET ROLE %I; SET search_path = community_core', :'owner') AS login \gset
SELECT test.dblink_connect('new', :'connection'), test.dblink_exec('new', :'login');
SELECT test.dblink_exec('new', 'CREATE SCHEMA app CREATE TABLE notes (id int PRIMARY KEY)');
SELECT FROM test.dblink('new', $$SELECT count(*) FROM audit_tables(schema => 'app')$$) AS result (tables int);
SELECT test.equal(value, 'off')
FROM test.dblink('new', $$SELECT value FROM options('app_audit.audit_log') WHERE name = 'compact_seals'$$) AS result (value text);
\set enable 'SELECT set_option(''app_audit.audit_log'', ''compact_seals'', ''on'')'
SELECT test.fails(format('SELECT test.dblink_exec(''new'', %L)', :'enable'), '55000', 'process IDs .*' || :pid);

\connect
SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid();
:login;
:enable;
RESET ROLE;
SELECT test.equal(value, 'on', 'reconnecting ends the refusal') FROM options('app_audit.audit_log') WHERE name = 'compact_seals';
DROP OWNED BY :"owner" CASCADE;
DROP ROLE :"owner";
\set removed `rm :'copy'`
