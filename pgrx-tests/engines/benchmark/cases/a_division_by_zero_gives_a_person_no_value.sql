-- modules: none
-- slow
-- A benchmark publishes a ratio. An earlier release created it without protection, and then some divisors become zero.
\ir ../salaries.sql
ALTER TABLE users ADD months integer DEFAULT 12, ADD rate real DEFAULT 2, ADD price money DEFAULT 2;
SELECT test.equal(publish('salary / months'), '{"included": 60}');
SELECT community_core.create_benchmark('pay', 'SELECT id AS subject, salary / months AS value, now() AS observed_at FROM users',
                                       consent => 'pay_consents', watch => '{"users": "id"}');
INSERT INTO users (id, salary, shares, months, rate, price) VALUES (61, 50000, false, 0, 0, 0), (62, 50000, true, 0, 0, 0);
SELECT test.fails($$SELECT community_core.refresh_benchmark('pay')$$, '22012');

SELECT test.equal(publish('salary / months'), '{"included": 60, "no consent": 1, "no value": 1}', 'no cooldown');
UPDATE users SET shares = false, months = 0 WHERE id = 1;
SELECT test.holds(contributors < 60, 'the withdrawal counts at once') FROM pay;
SELECT community_core.refresh_benchmark('pay');

SELECT test.equal(publish(value, dry_run => true) -> 'no value', '1', value) FROM unnest(ARRAY[
    'salary % months + id', 'mod(salary, months) + id', 'div(salary, months)', 'salary / rate', '(salary::money / price)::numeric',
    'salary / (24 / months)', 'salary / 12 / months::smallint', 'salary::numeric / NULLIF(months, 0)',
    'CASE WHEN salary / months > 0 THEN id END']) AS value;
SELECT test.equal(publish(consent => 'salary / months > 0', dry_run => true) -> 'no consent', '3');

SELECT publish('salary / 12');
SELECT test.holds(pg_get_viewdef('pay_source') !~ 'NULLIF', 'a constant is left alone');
