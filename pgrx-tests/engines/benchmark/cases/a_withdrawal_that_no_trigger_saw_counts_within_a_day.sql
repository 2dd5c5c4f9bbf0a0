-- modules: none
-- Three cities of five people are published. In replica mode, one person withdraws and one in
-- another city is deleted; maintain() runs a day later.
\ir ../../../support/hints.sql
CREATE TABLE users AS SELECT n AS id, 100 + 10 * n AS salary, n / 5 AS city FROM generate_series(0, 14) n;
CREATE TABLE consent_preferences AS SELECT id AS user_id, 'benchmarks' AS category, true AS enabled FROM users;
SELECT community_core.create_benchmark('pay', 'SELECT id AS subject, salary AS value, now() AS observed_at, city FROM users',
    '{city}', watch => '{"users": "id"}');
CALL community_core.maintain();
SELECT test.equal(count(city), 3, 'cities published') FROM pay;

SET session_replication_role = replica;
UPDATE consent_preferences SET enabled = false WHERE user_id = 0;
DELETE FROM users WHERE id = 5;
RESET session_replication_role;
CALL test.let_a_day_pass();
CALL community_core.maintain();
SELECT test.equal(string_agg(city::text, ','), '2', 'id of the only city still published') FROM pay;
