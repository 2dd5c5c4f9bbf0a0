-- modules: none
CREATE EXTENSION dblink;
SELECT dblink_connect('other', format('host=%s port=%s dbname=%s user=%s', :'HOST', :'PORT', :'DBNAME', :'USER'));
SET statement_timeout = '60s';
CREATE TABLE locked (id int PRIMARY KEY, seen_at timestamptz NOT NULL);
CREATE TABLE visits (LIKE locked);
SELECT community_core.create_retention_policy(name, 'seen_at', '30 days', 'delete') FROM unnest('{locked, visits}'::regclass[]) AS name;
CREATE TABLE journal (id bigint PRIMARY KEY);
SELECT community_core.create_audit_log('journal');
INSERT INTO visits VALUES (1, now() - interval '1 year');

SELECT dblink_exec('other', 'BEGIN; LOCK locked, journal');
CALL community_core.maintain('4 seconds');
SELECT dblink_exec('other', 'COMMIT');
SELECT test.equal(count(*), 0, 'the policy behind the locked one ran') FROM visits;
SELECT test.equal(string_agg(object, ', '), NULL, 'a lock is no fault') FROM community_core.status() WHERE level = 'error';

-- The second call comes from a trigger that the first one fires.
CREATE TABLE second_call (outcome text);
CREATE FUNCTION call_again() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM public.dblink_exec('other', 'CALL community_core.maintain()');
    INSERT INTO public.second_call VALUES ('returned');
    RETURN OLD;
END $$;
CREATE TRIGGER call_again BEFORE DELETE ON locked FOR EACH ROW EXECUTE FUNCTION call_again();
INSERT INTO locked VALUES (1, now() - interval '1 year');
CALL community_core.maintain();
SELECT test.equal(count(*), 1) FROM second_call;
SELECT test.equal(count(DISTINCT tried_at), 1, 'the second call began no task') FROM community_state.maintenance_progress;

INSERT INTO visits VALUES (2, now() - interval '1 year');
SELECT dblink_exec('other', 'CALL community_core.maintain()');
SELECT test.equal(count(*), 0, 'the lock ends with the run') FROM visits;

-- The other session ends between two transactions of a run, so that no abort releases its lock.
SELECT FROM dblink('other', 'SELECT community_core.begin_maintenance(NULL)') AS call (nothing text);
SELECT pg_terminate_backend(pid, 60000) FROM dblink('other', 'SELECT pg_backend_pid()') AS other (pid int);
INSERT INTO visits VALUES (3, now() - interval '1 year');
CALL community_core.maintain();
SELECT test.equal(count(*), 0, 'the lock ends with the session') FROM visits;
