-- modules: none
CREATE TABLE endless (id int PRIMARY KEY, seen_at timestamptz NOT NULL);
CREATE TABLE visits (LIKE endless);
SELECT community_core.create_retention_policy(name, 'seen_at', '30 days', 'delete') FROM unnest('{endless, visits}'::regclass[]) AS name;
INSERT INTO endless VALUES (1, now() - interval '1 year');
INSERT INTO visits TABLE endless;
CREATE FUNCTION hang() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(3600); RETURN OLD; END';
CREATE TRIGGER hang BEFORE DELETE ON endless FOR EACH ROW EXECUTE FUNCTION hang();
CREATE VIEW late AS SELECT object, level, detail FROM community_core.status() WHERE check_name = 'maintenance' AND level <> 'ok';

SET statement_timeout = '60s';
SELECT $$CALL community_core.maintain('0.5 seconds')$$ FROM generate_series(1, 4) \gexec
SELECT test.equal(count(*), 0, 'the next policy had its turn') FROM visits;
SELECT test.equal(count(*), 1, 'the step was rolled back') FROM endless;
SELECT test.equal(string_agg(level || ' ' || object, ', '), 'warn CALL community_core.apply_retention() -- public.endless delete_seen_at') FROM late;
SELECT test.holds(detail ~ '^never finished; . runs began it since, and the time limit was reached$', detail) FROM late;

-- A cancel of the call itself is not swallowed, counts as a try, and leaves no lock behind.
CREATE OR REPLACE FUNCTION hang() RETURNS trigger LANGUAGE plpgsql AS
'BEGIN PERFORM pg_cancel_backend(pg_backend_pid()), pg_sleep(3600); RETURN OLD; END';
\set ON_ERROR_STOP off
CALL community_core.maintain();
\set state :SQLSTATE
\set ON_ERROR_STOP on
SELECT test.equal(:'state', '57014');
SELECT test.holds(detail ~ 'ended early', detail) FROM late;
SELECT test.equal(count(*), 0) FROM pg_locks WHERE pid = pg_backend_pid() AND locktype IN ('object', 'advisory');

DROP TRIGGER hang ON endless;
CALL community_core.maintain();
SELECT test.equal(count(*), 0) FROM late;
