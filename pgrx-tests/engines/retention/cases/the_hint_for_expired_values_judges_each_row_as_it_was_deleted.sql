-- modules: none
-- slow
-- The application deletes documents itself. Only those that were in the trash for 30 days at that time have expired.
SET search_path = public, community_core;
CREATE TABLE documents (id int PRIMARY KEY, body text, trashed_at date);
CREATE TABLE sheets (LIKE documents INCLUDING ALL);
SELECT audit_tables();
SELECT create_retention_policy(name, 'trashed_at', '30 days', 'delete'), set_option(name, 'erase_log', 'on')
FROM unnest('{documents,sheets}'::regclass[]) AS name;
SELECT set_option('sheets', 'record', 'changes');
\ir ../../person/removal_functions.sql

SELECT format(statement, name) FROM unnest('{documents,sheets}'::text[]) AS name, unnest(ARRAY[
    $$INSERT INTO %s VALUES (1, 'left the trash', '2020-01-01'), (2, 'expired', NULL), (3, 'first with key 3', NULL),
                            (4, 'has a new key', '2020-01-01'), (5, 'truncated', '2020-01-01'), (6, 'expired', '2020-01-01')$$,
    $$UPDATE %s SET trashed_at = CASE id WHEN 2 THEN date '2020-01-01' END WHERE id IN (1, 2, 5)$$,
    $$UPDATE %s SET id = 40, trashed_at = NULL WHERE id = 4$$,
    $$DELETE FROM %s WHERE id <= 3$$,
    $$INSERT INTO %s VALUES (3, 'second with key 3', '2020-01-01')$$,
    $$DELETE FROM %s WHERE id = 3$$]) WITH ORDINALITY AS s (statement, place)
ORDER BY name, place \gexec
TRUNCATE sheets;
DELETE FROM documents WHERE id = 6;

SELECT test.equal(count(*), 2, 'warnings') FROM status() WHERE check_name = 'retention_copies';
SELECT hint FROM status() WHERE check_name = 'retention_copies' \gexec
SELECT test.equal(test.finding('retention_copies'), NULL);
SELECT test.equal(string_agg(new_data ->> 'body', ', ' ORDER BY id), 'left the trash, first with key 3, has a new key, truncated, second with key 3')
FROM public_audit.audit_log WHERE operation = 'INSERT' GROUP BY table_name;

-- The check reads the entries of a deleted row once, and not once for each of them.
INSERT INTO documents VALUES (7, 'busy');
DO $$ BEGIN FOR n IN 1..200 LOOP UPDATE documents SET body = n WHERE id = 7; END LOOP; END $$;
DELETE FROM documents WHERE id = 7;
BEGIN;
CREATE VIEW reads AS SELECT seq_tup_read + idx_tup_fetch AS rows FROM pg_stat_xact_user_tables WHERE relname = 'audit_log';
SELECT rows AS before FROM reads \gset
SELECT count(*) FROM status();
SELECT test.holds(rows - :before < 10000, format('%s rows read', rows - :before)) FROM reads;
COMMIT;
