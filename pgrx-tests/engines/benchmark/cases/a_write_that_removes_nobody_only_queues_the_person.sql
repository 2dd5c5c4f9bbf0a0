-- modules: none
-- slow
-- Nobody has a block yet, so every write that runs the trigger's query leaves a withdrawal row, which
-- would hide the block that a concurrent refresh forms. The partition has other column numbers.
CREATE DOMAIN amount AS numeric;
CREATE TABLE users (id integer PRIMARY KEY, city text, shares boolean, small smallint, whole integer, big bigint, single real,
                    double float8, exact amount, flag boolean) PARTITION BY RANGE (id);
CREATE TABLE part (dropped text, LIKE users);
ALTER TABLE part DROP dropped;
ALTER TABLE users ATTACH PARTITION part DEFAULT;
INSERT INTO users VALUES (1, 'Oslo', true);

CREATE PROCEDURE publish(value text, consent text DEFAULT 'shares') LANGUAGE sql AS $$
    SELECT community_core.benchmark_table('pay', 'users', 'id', value, consent, '{city}', 5, -2.1, 1)
$$;
CREATE FUNCTION withdraws(write text) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM pay_withdrawn;
    EXECUTE write;
    RETURN EXISTS (TABLE pay_withdrawn);
END $$;

-- In random writes, the trigger's test of the range agrees with that of the source view.
SELECT setseed(0.13);
DO $$
DECLARE
    name text;
    value text;
    has_withdrawn boolean;
BEGIN
    FOREACH name IN ARRAY '{small,whole,big,single,double,exact}'::text[] LOOP
        CALL publish(name);
        FOR value IN SELECT * FROM (
            SELECT unnest('{NULL,-3,-2.1,-2.1000001,1,1.0000000000000002,1.00000000000000000001,2}'::text[])
            UNION ALL SELECT unnest('{NaN,Infinity,-Infinity}'::text[]) WHERE name IN ('single', 'double', 'exact')
            UNION ALL SELECT (8 * random() - 4)::text FROM generate_series(1, test.short_or_long(5, 100))) AS all_values
        LOOP
            PERFORM test.equal(withdraws(format('UPDATE users SET %I = 0', name)), false, name);
            has_withdrawn := withdraws(format('UPDATE users SET %I = %L::numeric', name, value));
            PERFORM test.equal(has_withdrawn, NOT EXISTS (TABLE pay_source), format('%s = %s', name, value));
        END LOOP;
    END LOOP;
END $$;

CALL publish('flag');
SELECT test.equal(withdraws(write), expected, write) FROM (VALUES
    ('UPDATE users SET flag = true', false), ('INSERT INTO users VALUES (2, NULL, false)', false)) AS writes (write, expected);
SELECT test.equal(array_agg(subject ORDER BY subject), '{1,2}') FROM pay_queue;
SELECT test.holds(withdraws('UPDATE users SET flag = NOT flag, ' || change || ' WHERE id = 1'), change)
FROM unnest('{city = NULL,shares = false,id = 3}'::text[]) AS change;

CALL publish('whole', consent => 'whole > 0');
UPDATE users SET whole = 1;
SELECT test.holds(withdraws('UPDATE users SET whole = 0'), 'the consent reads the value');
UPDATE users SET whole = -1;
CALL publish('1 / whole');
SELECT test.equal(withdraws('INSERT INTO users (id, whole) VALUES (4, 0)'), false, 'an insert evaluates no expression');
SELECT test.holds(withdraws('UPDATE users SET whole = 1'), 'the value is an expression');

SELECT :SERVER_VERSION_NUM >= 180000 AS has_virtual_columns \gset
\if :has_virtual_columns
    ALTER TABLE users ADD agrees boolean GENERATED ALWAYS AS (shares) VIRTUAL;
    CALL publish('whole', consent => 'agrees');
    SELECT test.equal(withdraws('UPDATE users SET whole = -1'), false, 'a virtual consent stays');
    SELECT test.holds(withdraws('UPDATE users SET whole = 1, shares = NOT shares'), 'a virtual consent changes');
\endif

CREATE TABLE bans (id integer);
CREATE PROCEDURE replace_source(clause text) LANGUAGE sql AS $$
    SELECT community_core.create_benchmark('pay', 'SELECT id AS subject, whole AS value, now() AS observed_at FROM users ' || clause,
        consent => 'pay_consents', watch => '{"users": "id"}')
$$;
SELECT format('CALL replace_source(%L)', clause), format($$SELECT test.holds(withdraws('UPDATE users SET whole = whole + 1'), %L)$$, clause)
FROM unnest(ARRAY['WHERE whole < 5', 'LEFT JOIN bans USING (id)', 'ORDER BY whole LIMIT 9']) AS clause \gexec

CALL publish('whole');
SELECT test.equal(withdraws('INSERT INTO users VALUES (5, NULL, true, 1, 1)'), false, 'the source is a projection again');
ALTER TABLE users DROP CONSTRAINT users_pkey, ADD CONSTRAINT later UNIQUE (id) DEFERRABLE;
SELECT test.holds(withdraws('INSERT INTO users VALUES (6)'), 'the unique index can be deferred');
ALTER TABLE users DROP CONSTRAINT later;
SELECT test.holds(withdraws('INSERT INTO users VALUES (5, NULL, false)'), 'a second row refuses');
SELECT community_core.refresh_benchmark('pay');
SELECT test.equal(count(*), 0, 'people with a refusal') FROM pay_people WHERE subject = 5;
