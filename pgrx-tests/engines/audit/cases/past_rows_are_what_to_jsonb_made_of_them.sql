-- modules: none
-- `audit_table_at` converts the current rows without `to_jsonb`, and replaces only their changed
-- values. Each kind of key and of value must give the same rows, in the order of the keys as text.
SET search_path = public, community_core;
CREATE TYPE mood AS ENUM ('calm', 'cross');
CREATE DOMAIN quantity AS int;
CREATE TABLE past (name text, rows jsonb[], at timestamptz);
CREATE PROCEDURE compare(name text, key text) LANGUAGE plpgsql AS $$
DECLARE
    key_text text := CASE WHEN key LIKE '%,%' THEN format('jsonb_build_array(%s)::text', key) ELSE format('to_jsonb(%s) #>> ''{}''', key) END;
BEGIN
    EXECUTE format($sql$
        CREATE TABLE %1$I AS
        SELECT n, test.id(n) AS uuid, 'é"' || n AS label, '2024-01-01 10:00+02'::timestamptz + n * interval '1.5 s' AS at,
               n / 4.0 AS sorted, 'NaN'::numeric AS nan, n / 3::float8 AS "a ""b""", 'calm'::mood, n::quantity AS amount,
               ARRAY[n, NULL] AS list, '{"b": 1,  "a": [null]}'::json, 'null'::jsonb, '\x00ff'::bytea, NULL::text AS nothing,
               interval '1 day' AS period, n > 5 AS flag, repeat('x', n * 1000) AS long
        FROM generate_series(1, 12) n;
        ALTER TABLE %1$I ADD PRIMARY KEY (%2$s)$sql$, name, key);
    PERFORM audit_changes(name::regclass);
    COMMIT;
    SET LOCAL timezone = 'UTC';
    EXECUTE format('INSERT INTO past SELECT $1, array_agg(to_jsonb(t) ORDER BY (%s) COLLATE "C"), clock_timestamp() FROM %I t', key_text, name)
    USING name;
    COMMIT;
    EXECUTE format($sql$UPDATE %I SET nothing = 'x', mood = 'cross', "a ""b""" = 0, list = NULL WHERE n IN (2, 10)$sql$, name);
    COMMIT;
    EXECUTE format('UPDATE %1$I SET flag = NULL, nothing = ''y'' WHERE n = 10; DELETE FROM %1$I WHERE n = 3', name);
    COMMIT;
    PERFORM test.equal(ARRAY(SELECT audit_table_at(past.name::regclass, at))::text, rows::text, past.name) FROM past WHERE past.name = compare.name;
    PERFORM test.equal(count(*), 0, 'rows that differ from the log') FROM verify_recording(name::regclass);
END $$;
SET timezone = 'Asia/Tokyo';
CALL compare('by_number', 'n');
CALL compare('by_uuid', 'uuid');
CALL compare('by_text', 'label');
CALL compare('by_time', 'at');
CALL compare('by_two', 'sorted, label');

-- A large value is returned as its hash, like those in the log.
UPDATE by_number SET long = repeat('x', 1000001) WHERE n = 1;
SELECT test.equal(image -> 'long' ->> 'length', '1000001', 'length of the hashed value')
FROM audit_table_at('by_number', now()) image WHERE image ->> 'n' = '1';
