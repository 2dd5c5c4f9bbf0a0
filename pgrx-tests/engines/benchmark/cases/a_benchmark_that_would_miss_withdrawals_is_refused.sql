-- modules: none
\ir ../salaries.sql
CREATE TABLE answers (user_id integer, enabled boolean);
CREATE VIEW agreed AS SELECT user_id, 'benchmarks' AS category, enabled FROM answers JOIN users ON id = user_id;
CREATE FUNCTION define(watch jsonb) RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_benchmark('pay', 'SELECT id AS subject, salary AS value, now() AS observed_at FROM users',
                                           consent => 'agreed', watch => watch)
$$;
SELECT test.fails($$SELECT define('{"users": "id"}')$$, '22023', 'reads public.answers, which is missing from "watch"');
SELECT define('{"users": "id", "answers": "user_id"}');
SELECT test.fails($$SELECT define('{"users": "id"}')$$, '22023', 'missing from "watch"');
SELECT community_core.drop_benchmark('pay'), community_core.forget_rules('users');

BEGIN;
CREATE TABLE interns () INHERITS (users);
SELECT test.fails('SELECT publish()', '22023', 'inheritance child of public.users');
ROLLBACK;

-- The call of an existing benchmark can still be repeated.
SELECT publish();
SET client_min_messages = error;
CREATE TABLE interns () INHERITS (users);
SELECT test.equal(publish(), '{"included": 60}'), test.holds(count(*) > 0, 'status() reports the child') FROM warnings;
