-- modules: none
-- A log with a retention period, a legal hold and a note about a converted column is made to look
-- like a logical replica: it loses the trigger that stores its options, and its seals arrive as
-- plain rows.
SET search_path = public, community_core;
CREATE TABLE prices (id int PRIMARY KEY, cents int);
SELECT audit_changes('prices');
INSERT INTO prices VALUES (1, 25);
SELECT clock_timestamp() AS before \gset
ALTER TABLE prices ALTER cents TYPE bigint USING cents * 100;
SELECT set_option('audit_log', 'keep', '5 years'), set_option('audit_log', 'hold', 'an inquiry');

-- Logical replication brings rows, and neither the trigger with the options nor an invalidation message.
DROP TRIGGER community_core_options ON audit_log;
CREATE TABLE seals AS TABLE audit_log_seal;
ALTER TABLE audit_log_seal DISABLE TRIGGER audit_protect;
DELETE FROM audit_log_seal;
ALTER TABLE audit_log_seal ENABLE ALWAYS TRIGGER audit_protect;
SELECT count(*) FROM audit_history('prices', '1');
INSERT INTO audit_log_seal TABLE seals;
SELECT test.fails(format($$SELECT audit_table_at('prices', %L)$$, :'before'), '55000', 'converted');

CREATE VIEW terms AS SELECT array_agg(value ORDER BY name DESC) AS both_terms FROM options('audit_log') WHERE name IN ('keep', 'hold');
SELECT test.equal(both_terms, '{5 years,an inquiry}') FROM terms;
SELECT create_audit_log('audit_log');
SELECT set_option('audit_log', 'keep', '6 years');
SELECT test.equal(both_terms, '{6 years,an inquiry}') FROM terms;
SELECT test.fails($$SELECT cut_audit_batch('audit_log')$$, '55000', 'on hold');
DROP TRIGGER community_core_options ON audit_log;
SELECT test.equal(count(*), 0, 'logs to prune during the hold') FROM audit_logs_to_cut();
SELECT set_option('audit_log', 'hold', NULL);
SELECT test.equal(both_terms, '{6 years,NULL}') FROM terms;
SELECT test.equal(count(*), 1, 'logs to prune after the hold') FROM audit_logs_to_cut();
