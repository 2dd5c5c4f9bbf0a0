-- modules: none
-- slow
-- The application deletes all rows of two audited tables before their retention policies have run.
-- Some of the rows had already expired.
SET search_path = public, community_core;
CREATE TABLE visits (id int PRIMARY KEY, body text, made_on date);
CREATE TABLE tickets (id int PRIMARY KEY, body text, made_on date, is_closed boolean DEFAULT false);
SELECT create_retention_policy('visits', 'made_on', '30 days', 'anonymize', $${"body": "'gone'"}$$),
       create_retention_policy('tickets', 'made_on', '30 days', 'delete', condition => 'is_closed');
SELECT audit_changes(t, erasable => true), set_option(t, 'erase_log', 'on'), set_option(t, 'record', 'changes')
FROM unnest('{visits,tickets}'::regclass[]) t;
INSERT INTO visits VALUES (1, 'old', '2020-01-01'), (2, 'young', now()), (3, 'gone', '2020-01-01');
INSERT INTO tickets VALUES (1, 'closed', '2020-01-01'), (2, 'open', '2020-01-01');
UPDATE tickets SET is_closed = true WHERE id = 1;
DELETE FROM visits;
DELETE FROM tickets;
CREATE VIEW warned AS SELECT * FROM status() WHERE check_name = 'retention_copies';
SELECT test.equal(count(*), 2, 'warnings, one per table') FROM warned;
SELECT hint FROM warned \gexec
SELECT test.equal(count(*), 0, 'warnings after the hints') FROM warned;
SELECT test.equal(string_agg(DISTINCT new_data ->> 'body', ' '), 'gone open young') FROM audit_log;
