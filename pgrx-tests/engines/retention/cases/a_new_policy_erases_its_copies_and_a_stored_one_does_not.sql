-- modules: none
-- slow
-- Policies are created before and after auditing begins. That of logins is as release 0.13.0 stored it.
SET search_path = public, community_core;
CREATE TABLE visits (id int PRIMARY KEY, ip text, page text, made_at timestamptz DEFAULT '2020-01-01');
CREATE TABLE carts (LIKE visits INCLUDING ALL);
CREATE TABLE logins (LIKE visits INCLUDING ALL);
CREATE TABLE orders (LIKE visits INCLUDING ALL);
SELECT create_retention_policy('visits', 'made_at', '7 days', 'null', '["ip"]');
SELECT audit_tables();
SELECT create_retention_policy(name, 'made_at', '7 days', 'delete') FROM unnest('{carts,logins,orders}'::regclass[]) AS name;
SELECT set_option('orders', 'erase_log', 'off');
SELECT replace(replace(pg_get_triggerdef(oid), ',"erases_log":true', ''), 'CREATE', 'CREATE OR REPLACE')
FROM pg_trigger WHERE tgname = 'retention_delete_made_at' AND tgrelid = 'logins'::regclass \gexec
SELECT create_retention_policy('logins', 'made_at', '8 days', 'delete');

-- The repair after a migration keeps the stored default too.
DROP TABLE logins;
CREATE TABLE logins (LIKE visits INCLUDING ALL);
SELECT hint FROM status() WHERE check_name = 'rule_lost' AND hint ~ '^SELECT community_core' \gexec
SELECT audit_tables(), create_retention_policy('logins', 'made_at', '8 days', 'delete');

SELECT format('INSERT INTO %s VALUES (1, %1$L, ''first'')', name) FROM unnest('{visits,carts,logins,orders}'::text[]) AS name \gexec
UPDATE visits SET page = 'second';
CALL apply_retention();
\ir ../../person/removal_functions.sql
SELECT test.equal(test.logged('ip'), 'logins, orders'), test.equal(test.logged('page'), 'first, second');
SELECT test.equal(string_agg(object, ' ' ORDER BY object), 'public.logins public.orders') FROM status() WHERE detail ~ 'copies of expired values';

-- An owner who cannot erase from the log still loses the rows.
CREATE TABLE clicks (LIKE visits INCLUDING ALL);
SELECT audit_tables();
INSERT INTO clicks VALUES (1, 'clicks');
GRANT CREATE ON SCHEMA public TO pg_database_owner;
GRANT USAGE ON SCHEMA public_audit TO pg_database_owner;
GRANT INSERT ON public_audit.audit_log TO pg_database_owner;
CREATE POLICY appends ON public_audit.audit_log FOR INSERT TO pg_database_owner WITH CHECK (true);
ALTER TABLE clicks OWNER TO pg_database_owner;
SELECT create_retention_policy('clicks', 'made_at', '7 days', 'delete', log => 'own_log');
CALL apply_retention();
SELECT test.equal(count(*), 0, 'clicks') FROM clicks;
SELECT test.holds(test.finding('retention_copies') ~ 'log of public.clicks', test.finding('retention_copies'));
