-- modules: none
-- Follows the recipe of docs/details/migrations.md for a migration that somebody else's tool runs.
\ir ../salaries.sql
SELECT publish(dimensions => '{city}');
RESET ROLE;
SET community_core.follow_ddl = off;
DROP VIEW pay_source, pay_consents;
RESET community_core.follow_ddl;
SET ROLE salaries_owner;
SET client_min_messages = error;

ALTER TABLE users ALTER salary TYPE bigint, ALTER city TYPE varchar(80);
UPDATE users SET shares = false WHERE id = 1;
SELECT test.equal(count(*), 0, 'rows during the migration') FROM pay;
SELECT test.equal(publish(dimensions => '{city}'), '{"included": 55, "no consent": 1, "in cooldown": 4}');
