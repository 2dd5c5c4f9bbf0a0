-- modules: none
-- A price is read as of a moment after a transaction began, but before that transaction updated it.
SET search_path = public, community_core;
CREATE TABLE prices (id int PRIMARY KEY, cents int);
SELECT audit_changes('prices');
INSERT INTO prices VALUES (1, 100);
BEGIN;
SELECT clock_timestamp() AS moment \gset
UPDATE prices SET cents = 250;
SELECT test.equal(audit_row_at('prices', '1', now()) ->> 'cents', '250', 'the own transaction counts from its start');
COMMIT;
SELECT test.equal(audit_row_at('prices', '1', :'moment') ->> 'cents', '100', 'past price from audit_row_at');
SELECT test.equal(array_agg(r ->> 'cents'), '{100}', 'past price from audit_table_at') FROM audit_table_at('prices', :'moment') AS r;
SELECT test.holds(bool_and(login = session_user AND happened_at > created_at)) FROM audit_log;
