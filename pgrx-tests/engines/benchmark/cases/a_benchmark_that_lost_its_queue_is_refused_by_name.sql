-- modules: none
-- The subject column of a benchmark's queue table gets another type in replica mode, which bypasses
-- the event triggers. Then the benchmark is refreshed.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, pay int, team text);
CREATE TABLE consents (user_id int, category text, enabled boolean, PRIMARY KEY (user_id, category));
SELECT create_benchmark('pay', 'SELECT id AS subject, pay AS value, now() AS observed_at, team FROM users',
                        dimensions => '{team}', consent => 'consents', minimum => 0, maximum => 100, watch => '{"users": "id"}');
SET session_replication_role = replica;
ALTER TABLE pay_queue ALTER subject TYPE numeric;
RESET session_replication_role;
SELECT test.fails($$SELECT refresh_benchmark('pay')$$, '42P01', 'pay');
