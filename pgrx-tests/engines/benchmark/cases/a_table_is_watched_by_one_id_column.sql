-- modules: none
-- A table has one set of triggers for each benchmark. If watch gave the consent table another id
-- column, these triggers would not report the person who withdraws.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, pay int);
CREATE TABLE consents (user_id int, granted_by int, category text, enabled boolean, PRIMARY KEY (user_id, category));
\set call 'SELECT create_benchmark(''pay'', ''SELECT id AS subject, pay AS value, now() AS observed_at FROM users'', consent => ''consents'', watch => %L)'
SELECT test.fails(format(:'call', '{"users": "id", "consents": "granted_by"}'), '22023', 'granted_by');
SELECT format(:'call', '{"users": "id", "consents": "user_id"}') \gexec
