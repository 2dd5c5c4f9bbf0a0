-- modules: none
\ir ../report.sql
\ir ../../engines/ddl/session.sql
CREATE TABLE shops (id int PRIMARY KEY, sales int NOT NULL DEFAULT 0, visits int NOT NULL DEFAULT 0);
INSERT INTO shops VALUES (1);
CALL maintain();
-- Both tables get the same faults.
SELECT replace($$
    CREATE TABLE @ (id int PRIMARY KEY, shop_id int REFERENCES shops, made_at timestamptz, points int);
    SELECT create_rollup('shops', '@', 'count(*)', '@', '{shop_id}', protect => false), create_retention_policy('@', 'made_at', '1 day', 'delete');
    INSERT INTO @ VALUES (1, 1, now() - interval '1 year');
    UPDATE shops SET @ = 9;
    CREATE TABLE @_consents AS SELECT 1 AS user_id, 'benchmarks' AS category, unnest('{t,f}'::boolean[]) AS enabled;
    SELECT create_benchmark('@_points', 'SELECT id AS subject, points AS value, made_at AS observed_at FROM @', consent => '@_consents');
    CREATE TABLE @_log (id bigint PRIMARY KEY);
    SELECT create_audit_log('@_log');
    DROP TRIGGER audit_append_only ON @_log$$, '@', name)
FROM unnest('{sales,visits}'::text[]) AS name \gexec
CREATE VIEW test.of_visits AS SELECT string_agg(check_name || ' ' || level, ', ') AS checks FROM status() WHERE object ~ 'visits';
TABLE test.of_visits \gset
SELECT test.holds(:'checks' ~ 'audit_protection error.*retention_due error.*counter_drift error.*benchmark_consent warn', :'checks');

SELECT test.dblink_exec('BEGIN; LOCK sales, sales_consents, sales_log');
SELECT test.equal(checks, :'checks') FROM test.of_visits;
SELECT test.holds(test.report() ~ '\nSkipped in part, because a table is locked:.*retention_due,\s+counter_drift');
