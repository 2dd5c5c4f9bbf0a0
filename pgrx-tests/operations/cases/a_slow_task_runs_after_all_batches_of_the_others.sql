-- modules: none
-- The policy of exports once uses up the time of a call. That of visits then has two batches of work.
SET search_path = public, community_core;
CREATE TABLE exports (id int PRIMARY KEY, made_on date DEFAULT '2020-01-01');
CREATE TABLE visits (LIKE exports INCLUDING ALL);
SELECT create_retention_policy(name, 'made_on', '30 days', 'delete') FROM unnest('{exports, visits}'::regclass[]) AS name;
CALL maintain();
INSERT INTO exports VALUES (1);
CREATE FUNCTION cancel() RETURNS trigger LANGUAGE plpgsql AS
'BEGIN PERFORM pg_cancel_backend(pg_backend_pid()), pg_sleep(3600); RETURN OLD; END';
CREATE TRIGGER cancel BEFORE DELETE ON exports FOR EACH ROW EXECUTE FUNCTION cancel();

\set ON_ERROR_STOP off
CALL maintain();
INSERT INTO visits SELECT generate_series(1, 6000);
CALL maintain();
INSERT INTO visits SELECT generate_series(1, 6000) ON CONFLICT DO NOTHING;
CALL maintain();
\set ON_ERROR_STOP on
SELECT test.equal(array_agg(rows ORDER BY logged_at), '{5000,1000,5000,1000}', 'batches of visits')
FROM retention_log WHERE table_name = 'public.visits' AND rows > 0;

-- Only the slow task's own batch is halved, once for each of its three attempts.
DROP TRIGGER cancel ON exports;
INSERT INTO exports SELECT generate_series(2, 700);
CALL maintain();
SELECT test.equal(array_agg(rows ORDER BY logged_at), '{625,75}', 'batches of exports')
FROM retention_log WHERE table_name = 'public.exports' AND rows > 0;
