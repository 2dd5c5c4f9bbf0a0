-- modules: none
-- slow
-- benchmark_table publishes the salaries of 70 users, ten of whom are excluded for various reasons.
-- It is also called with expressions, with invalid arguments and by other roles.
\ir ../salaries.sql
ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO anon;
INSERT INTO users VALUES (61, 70000, 'city 0', NULL), (62, 70000, 'city 0', false), (63, NULL, 'city 0', true),
    (64, 101000, 'city 0', true), (65, 70000, 'village', true);
INSERT INTO users SELECT n, 70000, 'equal', true FROM generate_series(66, 70) AS n;
SELECT test.equal(publish(dimensions => '{city}', maximum => 100000, dry_run => is_dry),
    '{"included": 60, "no consent": 2, "no value": 1, "outside the range": 1, "waiting": 1, "equal or dominant values": 5}')
FROM unnest('{true,false,false}'::boolean[]) AS is_dry;
SELECT test.equal(count(*), 0, 'warnings') FROM warnings;
SELECT test.equal(has_table_privilege('anon', 'pay_consents', 'SELECT, DELETE'), false);
UPDATE users SET shares = NULL WHERE id = 1;
SELECT test.equal(max(contributors), 55, 'a withdrawal needs no refresh') FROM pay;
SELECT test.equal(publish(dimensions => '{city}', maximum => 100000) -> 'in cooldown', '4', 'people in the cooldown');
SELECT community_core.drop_benchmark('pay'), community_core.forget_rules('users');

SELECT publish('users.salary > 85000 -- a boolean', $$id <= 60 AND now() > '2000-01-01'$$);
SELECT test.equal(min(average), 0.25, 'share of salaries above 85000') FROM pay;
SELECT community_core.drop_benchmark('pay'), community_core.forget_rules('users');

CREATE FUNCTION agrees(integer) RETURNS boolean STABLE LANGUAGE sql AS 'SELECT true FROM users';
SELECT test.fails(format('SELECT publish(%s, dry_run => %L)', arguments, is_dry), state, pattern) FROM (VALUES
    ($$consent => 'id IN (SELECT id FROM users)'$$, '22023', 'own row'), ($$consent => 'agrees(id)'$$, '22023', 'own row'),
    ($$'rank() OVER (ORDER BY salary)'$$, '22023', 'own row'), ($$'1 + avg(salary)'$$, '22023', 'own row'),
    ($$'generate_series(1, id)'$$, '22023', 'own row'), ($$'random()'$$, '22023', 'own row'),
    ($$'city'$$, '42804', 'number'), ($$consent => 'city'$$, '42804', 'boolean'), ($$'wage'$$, '42703', 'wage'),
    ($$dimensions => '{town}'$$, '42703', 'town'), ($$dimensions => '{city,city}'$$, '22023', 'once'),
    ('maximum => 1e40', '22023', 'maximum'), ('NULL', '22004', 'value')) AS bad (arguments, state, pattern),
    unnest('{true,false}'::boolean[]) AS is_dry;
SELECT test.fails($$SELECT community_core.benchmark_table('pay', 'users', 'city', 'salary', 'shares')$$, '22023', 'unique index');
SELECT test.fails(format('CREATE VIEW %s AS SELECT id AS user_id FROM users; SELECT publish()', name), '42P07', name)
FROM unnest('{pay,pay_source,pay_consents,pay_people}'::text[]) AS name;

-- A superuser's call runs the expressions as the table's owner.
CREATE FUNCTION is_owner() RETURNS boolean IMMUTABLE LANGUAGE plpgsql AS $$
BEGIN
    ASSERT current_user = 'salaries_owner';
    RETURN true;
END $$;
RESET ROLE;
SELECT test.equal(publish(consent => 'is_owner()', dry_run => is_dry) -> 'included', '69', 'people included') FROM unnest('{true,false}'::boolean[]) AS is_dry;
GRANT EXECUTE ON FUNCTION community_core.benchmark_table TO authenticated;
SET ROLE authenticated;
SELECT test.fails('SELECT publish(dry_run => true)', '42501', 'must be owner');
