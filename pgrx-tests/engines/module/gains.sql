-- Measures what the rows of one table add to what people and workers can do, by comparing the
-- database with and without these rows. Needs rows_in_every_table.sql.

-- Returns the number of rows that a statement returns or writes as the role, and rolls it back.
CREATE FUNCTION test.try(statement text, role text, person uuid DEFAULT NULL, preparation text DEFAULT NULL) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    rows bigint := 0;
BEGIN
    IF preparation IS NOT NULL THEN
        SET LOCAL session_replication_role = replica;
        EXECUTE preparation;
        SET LOCAL session_replication_role = origin;
    END IF;
    PERFORM test.be(role, person);
    EXECUTE statement;
    GET DIAGNOSTICS rows = ROW_COUNT;
    RAISE SQLSTATE 'TT000';
EXCEPTION WHEN SQLSTATE 'TT000' OR insufficient_privilege OR integrity_constraint_violation OR data_exception OR generated_always THEN
    RETURN rows;
END $$;

-- Each worker function, called for a time at which all generated rows are due.
CREATE TABLE test.workers (module, call) AS VALUES
    ('linkup', $$claim_sms_jobs(99, now() + '1 minute')$$), ('linkup', $$due_reminders(99, now() + '3 days')$$),
    ('linkup', $$consume_magic_link(repeat('b', 64), 'dashboard')$$), ('linkup', $$verify_otp(world.id('linkup.users', 1), repeat('c', 64)) ok WHERE ok$$),
    ('linkup', 'entitlements WHERE eligible_to_participate'),
    ('spaces', $$claim_due_pledges(99, now() + '3 days')$$), ('spaces', $$claim_payout_jobs(99, now() + '3 days')$$),
    ('spaces', $$claim_webhook_deliveries(99, now() + '3 days')$$), ('spaces', 'due_notifications(99)'), ('spaces', 'refunds_due()');

-- What is tried: a guest and two members read each relation, the members write each generated row
-- again, and the server calls the workers. `about` lists the tables that a write needs by its foreign keys.
CREATE TABLE test.attempts (id serial, module text, label text, relation text, about text[], statement text, role text, person uuid, preparation text);
CREATE PROCEDURE test.list_attempts(place text) LANGUAGE plpgsql AS $$
DECLARE
    target record;
BEGIN
    INSERT INTO test.attempts (module, label, relation, statement, role, person)
    SELECT place, 'reads ' || relname, relname, 'SELECT FROM ' || c.oid::regclass, who.*
    FROM pg_class c, (SELECT 'anon', NULL::uuid UNION ALL SELECT 'authenticated', id FROM world.person WHERE n IN (1, 3)) AS who (role, person)
    WHERE relnamespace = place::regnamespace AND relkind IN ('r', 'v') AND has_any_column_privilege(who.role, c.oid, 'SELECT');

    FOR target IN
        SELECT c.oid::regclass AS name, relname, ARRAY(SELECT p.relname::text FROM pg_constraint JOIN pg_class p ON p.oid = confrelid WHERE conrelid = c.oid) AS parents,
               (SELECT string_agg(quote_ident(attname), ', ') FROM pg_attribute
                WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '' AND attnotnull
                  AND (NOT atthasdef OR atttypid = 'uuid'::regtype)) AS columns
        FROM pg_class c WHERE relnamespace = place::regnamespace AND relkind = 'r' AND has_any_column_privilege('authenticated', c.oid, 'INSERT')
    LOOP
        EXECUTE format($insert$
            INSERT INTO test.attempts (module, label, relation, about, statement, role, person, preparation)
            SELECT $1, 'writes ' || $2, $2, $3,
                   format('INSERT INTO %1$s (%2$s) SELECT %2$s FROM jsonb_populate_record(NULL::%1$s, %%L)', to_jsonb(t)), 'authenticated', p.id,
                   format('DELETE FROM %1$s WHERE ctid = %%L', t.ctid)
            FROM (SELECT ctid, * FROM %1$s LIMIT 1) t, world.person p WHERE p.n <= 2$insert$, target.name, target.columns)
        USING place, target.relname::text, target.parents;
    END LOOP;

    INSERT INTO test.attempts (module, label, statement, role)
    SELECT module, 'the server gets ' || call, format('SELECT FROM %I.%s', module, call), 'service_role' FROM test.workers WHERE module = place;
END $$;

-- Runs the module's jobs and then all attempts, without the rows of `emptied` if it is given.
CREATE FUNCTION test.observe(place text, emptied text) RETURNS bigint[] LANGUAGE plpgsql AS $$
DECLARE
    counts bigint[];
    job text;
BEGIN
    IF emptied IS NOT NULL THEN
        SET LOCAL session_replication_role = replica;
        -- A log refuses a DELETE even in this mode.
        EXECUTE format('ALTER TABLE %1$I.%2$I DISABLE TRIGGER USER; DELETE FROM %1$I.%2$I; ALTER TABLE %1$I.%2$I ENABLE TRIGGER USER', place, emptied);
        SET LOCAL session_replication_role = origin;
    END IF;
    FOR job IN SELECT task FROM test.jobs WHERE strpos(task, 'FROM ' || place || '.') > 0 LOOP
        BEGIN
            EXECUTE job;
        EXCEPTION WHEN foreign_key_violation THEN
            NULL;
        END;
    END LOOP;
    counts := ARRAY(SELECT test.try(statement, role, person, preparation) FROM test.attempts WHERE module = place ORDER BY id);
    RAISE SQLSTATE 'TT000';
EXCEPTION WHEN SQLSTATE 'TT000' THEN
    RETURN counts;
END $$;

-- Returns the attempts on other tables that get further with the table's rows than without.
CREATE FUNCTION test.gains(place text, name text, with_rows bigint[]) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(DISTINCT label, ', ')
    FROM (SELECT *, row_number() OVER (ORDER BY id) AS position FROM test.attempts WHERE module = place) AS attempt
    JOIN unnest(with_rows, test.observe(place, name)) WITH ORDINALITY AS counted (with_them, without_them, position) USING (position)
    WHERE with_them > without_them AND relation IS DISTINCT FROM name AND name <> ALL (coalesce(about, '{}'))
$$;
