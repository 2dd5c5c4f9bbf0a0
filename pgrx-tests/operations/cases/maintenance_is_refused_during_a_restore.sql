-- modules: none
CREATE EXTENSION dblink;
CREATE ROLE :"DBNAME" LOGIN;
SELECT format('host=%s port=%s dbname=%s application_name=pg_restore user=', :'HOST', :'PORT', :'DBNAME') AS restore \gset
SELECT dblink_connect('job', format('host=%s port=%s dbname=%s user=%s', :'HOST', :'PORT', :'DBNAME', :'USER'));
\set maintain 'SELECT dblink_exec(''job'', ''CALL community_core.maintain()'')'

ALTER TABLE community_state.daily_check DROP CONSTRAINT daily_check_pkey;
SELECT test.fails(:'maintain', '55000', 'daily_check has no primary key'),
       test.fails($$SELECT community_core.run_maintenance_task('SELECT 1')$$, '55000');
SELECT test.holds(report ~ '^Error: A restore is running' AND split_part(report, 'Only if the restore has ended', 1) !~ '\n    ', report)
FROM (SELECT string_agg(line, E'\n') FROM community_core.doctor() AS line) AS whole (report);
ALTER TABLE community_state.daily_check ADD PRIMARY KEY (name, object);

SELECT dblink_connect('restore', :'restore' || :'USER');
SELECT test.fails(:'maintain', '55000', 'pg_restore is connected');
SELECT test.equal(count(*), 0, 'nothing was written') FROM community_state.maintenance FULL JOIN community_state.maintenance_progress USING (task);
SELECT dblink_disconnect('restore');

-- Only an owner's restore counts, and an owner who is no superuser sees it.
SELECT dblink_connect('restore', :'restore' || :'DBNAME');
:maintain;
ALTER DATABASE :"DBNAME" OWNER TO :"DBNAME";
SELECT dblink_exec('job', format('SET SESSION AUTHORIZATION %I', :'DBNAME'));
SELECT test.fails(:'maintain', '55000', 'pg_restore is connected');
SELECT dblink_disconnect('restore');
:maintain;
SELECT dblink_connect('restore', :'restore' || :'USER');
SELECT test.fails(:'maintain', '55000', 'pg_restore is connected');
SELECT dblink_disconnect('restore'), dblink_disconnect('job');
REASSIGN OWNED BY :"DBNAME" TO CURRENT_USER;
DROP OWNED BY :"DBNAME";
DROP ROLE :"DBNAME";
