-- release: 0.11.0
-- slow
-- A customer was imported with the date of a purchase, but without the sale. The owner has also
-- excluded columns of two tables from the log.
\set modules tenancy
\ir ../../../support/only_modules.sql
INSERT INTO tenancy.organizations (id, name, slug) VALUES (test.id(900), 'Ledger', 'ledger');
INSERT INTO tenancy.customers (id, organization_id, name, status, last_purchase_date)
VALUES (test.id(901), test.id(900), 'Imported', 'active', '2024-03-05 00:00Z');
SELECT community_core.audit_changes('tenancy.customers', 'tenancy.audit_logs', exclude => '{email}', erasable => true),
       community_core.audit_changes('tenancy.revenue', 'tenancy.audit_logs', exclude => '{description}');
CREATE FUNCTION test.dates() RETURNS bigint LANGUAGE sql
AS $$ SELECT count(last_purchase_date) FROM tenancy.customers WHERE id = test.id(901) $$;
CREATE FUNCTION test.hints() RETURNS SETOF text LANGUAGE sql
AS $$ SELECT hint FROM community_core.status() WHERE level <> 'ok' AND hint ~ 'recount_counters\(''tenancy' $$;

\set said `psql -qXAt -c 'ALTER EXTENSION community_core UPDATE' 2>&1`
SELECT test.holds(:'said' !~ 'ERROR|no longer excluded', :'said');
\connect
CALL community_core.catch_up();
SELECT community_core.run_maintenance_task($$SELECT * FROM community_core.verify_counters('tenancy.customers')$$);
SELECT test.equal(test.dates(), 1, 'dates after the update');
BEGIN;
INSERT INTO tenancy.revenue (organization_id, customer_id, amount, date) VALUES (test.id(900), test.id(901), 5, '2020-01-01');
SELECT test.equal(last_purchase_date, '2024-03-05 00:00Z', 'the date after an older sale') FROM tenancy.customers WHERE id = test.id(901);
ROLLBACK;
SELECT test.equal(count(*), 1, 'findings that say what a recount overwrites') FROM test.hints() AS hint
WHERE hint ~ 'may overwrite imported values of tenancy.customers.last_purchase_date.*insert the rows of tenancy.revenue';
SELECT test.hints() \gexec
SELECT test.equal(test.dates(), 1, 'dates after the unchanged hints');

-- The update to 0.12.0 queued a recount of the whole table, which may still be pending.
INSERT INTO community_state.catch_up (schema, ordinal, step, statement) VALUES ('tenancy', 1, 'Recounts tenancy.customers.', 'RECOUNT tenancy.customers');
SET session_replication_role = replica;
UPDATE tenancy.customers SET total_revenue = 7 WHERE id = test.id(901);
RESET session_replication_role;
CALL community_core.catch_up();
SELECT test.equal((total_revenue, test.dates())::text, '(0.00,1)', 'only the total is corrected') FROM tenancy.customers WHERE id = test.id(901);

ALTER TABLE tenancy.revenue DISABLE TRIGGER maintain_counter_insert;
DROP TRIGGER maintain_counter_update ON tenancy.revenue;
SELECT test.hints() \gexec
SELECT community_core.install_module('tenancy');
SELECT test.equal(count(*), 0, 'differences after the repair') FROM community_core.verify_module();
SELECT test.equal(test.dates(), 1, 'dates after the repair');

-- The owner chooses the recount.
SELECT substring(hint FROM ': (SELECT community_core.recount_counters.*); \*/') FROM test.hints() AS hint \gexec
SELECT test.equal(test.dates(), 0, 'dates after the recount');
SELECT test.equal(count(*), 0, 'findings') FROM test.hints();
