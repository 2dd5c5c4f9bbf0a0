-- modules: none
-- Retention deletes a row while its log is under a legal hold. The log belongs to a role that the
-- database's owner is not a member of, so maintain() cannot erase the row until that is corrected.
\set app :DBNAME _app
CREATE ROLE :"DBNAME";
CREATE ROLE :"app";
ALTER DATABASE :"DBNAME" OWNER TO :"app";
SET search_path = public, community_core;
SET ROLE :"app";
CREATE TABLE visits (id int PRIMARY KEY, made_on date, body text);
SELECT audit_changes('visits', erasable => true);
SELECT create_retention_policy('visits', 'made_on', '30 days', 'delete'), set_option('visits', 'erase_log', 'on');
INSERT INTO visits VALUES (1, '2020-01-01', 'private');
SELECT set_option('audit_log', 'on_hold', 'wait'), set_option('audit_log', 'hold', 'Inquiry 12');
CALL maintain();
SELECT set_option('audit_log', 'hold', NULL);
RESET ROLE;

ALTER DATABASE :"DBNAME" OWNER TO :"DBNAME";
CALL maintain();
SELECT test.equal(count(*), 1, 'entries with the value') FROM audit_log WHERE new_data ->> 'body' = 'private';

GRANT :"app" TO :"DBNAME";
CALL maintain();
SELECT test.equal(count(*), 0, 'entries with the value') FROM audit_log WHERE new_data ->> 'body' = 'private';
