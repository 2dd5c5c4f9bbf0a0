-- modules: none
-- slow
-- A second session is in the middle of the search for leftovers when this session runs ALTER TABLE,
-- and later REINDEX, on users.
\ir ../leftovers.sql
CREATE EXTENSION dblink;
SELECT dblink_connect(name, format('host=%s port=%s dbname=%s user=%s', :'HOST', :'PORT', :'DBNAME', :'USER')) FROM unnest('{job,gate}'::text[]) name;
SET statement_timeout = '60s';
CREATE TABLE users (id int PRIMARY KEY);
SELECT audit_tables();
SELECT declare_people('users');
INSERT INTO users VALUES (1);
CALL test.delete_unnoticed(1);

-- A lock on the table that the search reads last stands for a long scan.
SELECT dblink_exec('gate', 'BEGIN; LOCK community_state.leftover_entry'), dblink_exec('job', $$SET deadlock_timeout = '20ms'$$);
CREATE PROCEDURE start_search(statement text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM dblink_send_query('job', statement);
    WHILE NOT EXISTS (SELECT FROM pg_locks WHERE relation = 'community_state.leftover_entry'::regclass AND NOT granted) LOOP
    END LOOP;
END $$;
\set await 'SELECT FROM dblink_get_result(''job'') AS (result text) UNION ALL SELECT FROM dblink_get_result(''job'') AS (result text)'

CALL start_search('CALL community_core.maintain()');
ALTER TABLE users ADD body text;
:await;
SELECT test.equal(max(obstacle), 'it conflicted with another transaction') FROM community_state.maintenance_progress WHERE task ~ 'find_leftovers';
SELECT test.equal(count(*), 0, 'a cancelled search is no fault') FROM status() WHERE level = 'error';

CALL start_search($$SELECT community_core.run_maintenance_task('find_leftovers public_audit.audit_log')$$);
REINDEX TABLE users;
:await;
SELECT test.equal(count(*), 1, 'tasks cancelled for blocking') FROM community_state.maintenance WHERE problem ~ 'blocked another session';

SELECT dblink_exec('gate', 'COMMIT');
SELECT dblink_exec('job', 'CALL community_core.maintain()');
SELECT test.equal(sum(value), 2, 'the next call finishes it') FROM status() WHERE check_name = 'personal_data_in_log';
