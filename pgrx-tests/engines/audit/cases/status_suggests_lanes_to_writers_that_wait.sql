-- modules: none
-- slow
SET search_path = public, community_core;
\ir ../../ddl/session.sql
CREATE TABLE clicks (id int PRIMARY KEY);
SELECT audit_changes('clicks');
INSERT INTO clicks VALUES (0);
SELECT test.equal(count(*), 0) FROM status() WHERE check_name = 'audit_waits';
BEGIN;
SELECT FROM audit_log_head FOR UPDATE;
SELECT test.dblink_exec($$SET lock_timeout = '1ms'$$);
SELECT test.fails($$SELECT test.dblink_exec('INSERT INTO clicks VALUES (1)')$$, '55P03') FROM generate_series(1, 20);
COMMIT;
SELECT test.dblink_exec('DO $$ BEGIN PERFORM pg_stat_force_next_flush(); END $$'), test.dblink_exec('RESET lock_timeout');
SELECT test.equal(count(*), 1, 'one lane') FROM status() WHERE check_name = 'audit_waits';
SELECT set_option('audit_log', 'lanes', '16');
SELECT hint AS advice FROM status() WHERE check_name = 'audit_waits' \gset
:advice;
SELECT test.equal(value, '64') FROM options('audit_log') WHERE name = 'lanes';
SELECT test.equal(count(*), 0) FROM status() WHERE check_name = 'audit_waits';
