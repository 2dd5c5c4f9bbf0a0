-- modules: none
-- slow
-- Each seed runs random writes, migrations, gaps, erasures and a cut on a table in a schema of its own,
-- and copies the table after every transaction. Some rows are older than the recording, and a
-- trigger may write its own row. audit_row_at and audit_table_at must return each copy or refuse.
-- They may omit only the columns and erased rows that they report.
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE FUNCTION dice(sides int) RETURNS int LANGUAGE sql RETURN floor(random() * sides);
CREATE FUNCTION pick(choices text[]) RETURNS text LANGUAGE sql RETURN choices[1 + dice(cardinality(choices))];
CREATE FUNCTION count_save() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('UPDATE %I.t SET saves = saves + 1 WHERE id = $1', TG_TABLE_SCHEMA) USING NEW.id;
    RETURN NULL;
END $$;

-- A column gets a name that another may have had before.
CREATE FUNCTION random_statement(t text, erases boolean, has_gaps boolean) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    names text[] := ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = t::regclass AND attname ~ '^.$' ORDER BY attnum);
    free text := pick(ARRAY(SELECT name FROM unnest('{a,b,c,d}'::text[]) name WHERE name <> ALL (names)));
    kind int := dice(100);
BEGIN
    RETURN format(CASE
        WHEN kind < 4 AND free IS NOT NULL THEN
            'ALTER TABLE %1$s ADD %6$s int ' || pick('{"", DEFAULT 1, DEFAULT dice(2), "DEFAULT 1, ALTER saves TYPE bigint"}')
        WHEN kind < 7 AND free IS NOT NULL THEN 'ALTER TABLE %1$s RENAME %2$s TO %6$s'
        WHEN kind < 10 AND cardinality(names) > 1 THEN 'ALTER TABLE %1$s DROP %2$s'
        WHEN kind < 24 THEN 'INSERT INTO %1$s (id, %2$s) SELECT %4$s, %3$s WHERE %4$s NOT IN (SELECT id FROM %1$s)'
        WHEN kind < 32 THEN 'DELETE FROM %1$s WHERE id = %4$s'
        WHEN kind < 39 THEN 'CREATE TABLE copy AS SELECT * FROM %1$s WHERE id = %4$s; DELETE FROM %1$s WHERE id = %4$s;
                             INSERT INTO %1$s TABLE copy; DROP TABLE copy'
        WHEN kind < 44 THEN 'UPDATE %1$s SET id = %5$s WHERE id = %4$s AND %5$s NOT IN (SELECT id FROM %1$s)'
        WHEN kind < 52 THEN 'UPDATE %1$s SET saves = saves - 1 WHERE id = %4$s' -- The trigger reverses this.
        WHEN kind < 56 THEN 'UPDATE %1$s SET id = 7 - id'
        WHEN kind < 58 AND erases THEN 'SELECT erase_audit_record(%1$L, %4$L)'
        WHEN kind IN (59, 60) AND has_gaps THEN 'ALTER TABLE %1$s ALTER %2$s TYPE int USING %2$s + dice(2)'
        WHEN kind IN (61, 62) AND has_gaps THEN
            'ALTER TABLE %1$s DISABLE TRIGGER USER; UPDATE %1$s SET saves = saves - 1; DELETE FROM %1$s WHERE id = %4$s;
             ALTER TABLE %1$s ENABLE TRIGGER USER'
        WHEN kind = 58 THEN 'TRUNCATE %1$s'
        ELSE 'UPDATE %1$s SET %2$s = %3$s WHERE id ' || pick('{=,<=}') || ' %4$s' END,
        t, pick(names), pick('{0,1,"NULL::int"}'), 1 + dice(6), 1 + dice(6), free);
END $$;

-- key is NULL in a question about the whole table, whose rows are then an object by key.
CREATE TABLE questions (number serial, seed int, step int, at timestamptz, key text, wanted jsonb, answer jsonb,
                        is_refused boolean, may_be_null boolean);
CREATE PROCEDURE play(seed int) LANGUAGE plpgsql AS $$
DECLARE
    t text := format('s%s.t', seed);
    has_gaps boolean := seed % 7 IN (1, 2, 5);
    rows jsonb;
BEGIN
    PERFORM setseed(seed / 1000.0);
    EXECUTE format('CREATE SCHEMA s%s; CREATE TABLE %s (id int PRIMARY KEY DEFERRABLE, a int, b int, saves int DEFAULT 0)', seed, t)
        || CASE WHEN seed % 3 = 0 THEN format(' PARTITION BY RANGE (id); CREATE TABLE %1$s_low PARTITION OF %1$s FOR VALUES FROM (1) TO (4);
                                               CREATE TABLE %1$s_high PARTITION OF %1$s DEFAULT', t) ELSE '' END;
    EXECUTE format('INSERT INTO %s SELECT generate_series(1, 4), 0, 0', t);
    PERFORM audit_tables(schema => 's' || seed);
    IF seed % 2 = 1 THEN
        EXECUTE format('CREATE TRIGGER count_save AFTER INSERT OR UPDATE ON %s FOR EACH ROW WHEN (pg_trigger_depth() = 0)
                        EXECUTE FUNCTION count_save()', t);
    END IF;
    IF seed % 5 = 2 THEN
        PERFORM set_option(t, 'record', 'rows');
    END IF;
    COMMIT;

    FOR step IN 1..20 LOOP
        FOR i IN 0..dice(4) LOOP
            EXECUTE random_statement(t, seed % 7 > 3, has_gaps);
        END LOOP;
        COMMIT;
        EXECUTE format('SELECT coalesce(jsonb_object_agg(id, t), ''{}'') FROM %s t', t) INTO rows;
        INSERT INTO questions (seed, step, at, key, wanted)
        SELECT seed, step, clock_timestamp(), key, CASE WHEN key IS NULL THEN rows ELSE rows -> key END
        FROM unnest('{NULL,1,2,3,4,5,6}'::text[]) key;
        PERFORM test.equal(min(alarm::text), NULL, format('seed %s, step %s', seed, step)) FROM verify_recording(t) alarm
        WHERE NOT has_gaps;
        COMMIT;
    END LOOP;
END $$;
SELECT format('CALL play(%s)', seed) FROM generate_series(1, test.short_or_long(7, 70)) seed \gexec
SELECT format('SELECT set_option(%L, ''keep'', ''1 microsecond'')', log), format('CALL cut_audit_log(%L, %L)', log, at)
FROM questions, format('s%s_audit.audit_log', seed) log WHERE seed % 4 = 0 AND step = 5 AND key IS NULL \gexec

-- A second session asks, so that its warnings can be read. audit_row_at may return NULL for a row
-- that was erased.
CREATE FUNCTION ask(question questions) RETURNS void LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
    t regclass := format('s%s.t', question.seed);
BEGIN
    RAISE WARNING 'question %', question.number;
    IF question.key IS NULL THEN
        SELECT coalesce(jsonb_object_agg(r ->> 'id', r), '{}'), test.equal(count(DISTINCT r -> 'id'), count(*), 'distinct keys')
        INTO question.answer FROM audit_table_at(t, question.at) r;
    ELSE
        question.answer := audit_row_at(t, question.key, question.at);
        EXECUTE format($q$SELECT bool_or(old_data IS NULL AND new_data IS NULL)
                          FROM %1$s WHERE $2 IN (record_id, old_record_id)$q$, format('s%s_audit.audit_log', question.seed))
        INTO question.may_be_null USING question.at, question.key;
    END IF;
    UPDATE questions SET answer = question.answer, may_be_null = question.may_be_null, is_refused = false WHERE number = question.number;
EXCEPTION WHEN object_not_in_prerequisite_state THEN
    UPDATE questions SET is_refused = true WHERE number = question.number;
END $$;
CREATE INDEX ON questions (number);
\set said `psql -XAtqc "SELECT count(ask(q)) FROM questions q" 2>&1`
CREATE TABLE answers AS
SELECT q.*, warnings FROM regexp_split_to_table(:'said', 'WARNING: +question ') warnings
JOIN questions q ON q.number = substring(warnings, '^\d+')::int;
SELECT test.equal(count(*), (SELECT count(*) FROM questions), right(:'said', 500)) FROM answers WHERE is_refused IS NOT NULL;
SELECT test.holds(avg(is_refused::int) < 0.3, 'most questions get an answer') FROM answers WHERE seed % 7 NOT IN (1, 2, 5);

CREATE FUNCTION is_same(answer jsonb, wanted jsonb, warnings text) RETURNS boolean LANGUAGE sql
RETURN answer IS NOT DISTINCT FROM wanted - ARRAY(
    SELECT name[1] FROM regexp_matches(warnings, 'column "(\w+)" of \S+ is left out', 'g') name WHERE NOT answer ? name[1]);
SELECT test.equal(min(a::text), NULL, 'a wrong row') FROM answers a
WHERE key IS NOT NULL AND NOT is_refused AND NOT is_same(answer, wanted, warnings)
  AND NOT (answer IS NULL AND may_be_null);
SELECT test.equal(min(a::text), NULL, 'a wrong table') FROM answers a, jsonb_object_keys(answer || wanted) id
WHERE key IS NULL AND NOT is_same(answer -> id, wanted -> id, warnings)
  AND NOT (answer -> id IS NULL AND seed % 7 > 3 AND warnings ~ 'past values were erased');
