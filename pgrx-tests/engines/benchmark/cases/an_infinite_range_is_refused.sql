-- modules: none
-- Values are rounded to about a hundredth of their range, which is impossible if it is infinite.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, pay int);
CREATE TABLE consents (user_id int, category text, enabled boolean, PRIMARY KEY (user_id, category));
SELECT test.fails(format($$SELECT create_benchmark('pay', 'SELECT id AS subject, pay AS value, now() AS observed_at FROM users',
                                                   consent => 'consents', minimum => %L, maximum => %L)$$, low, high), '22023', named)
FROM (VALUES ('0', 'Infinity', 'maximum'), ('-Infinity', '0', 'minimum')) AS ranges (low, high, named);
