-- modules: none
-- slow
\ir ../undoing.sql
-- Each round makes a mistake, lets an ORM save another column, and migrates. Then it undoes the mistake, and restores a random
-- version. The table `model` gets all but the mistake, and `versions` has a copy of each written row. Both get each migration.
CREATE TABLE items (id int PRIMARY KEY, price numeric(4, 1), stock int, name0 text, lock_version int DEFAULT 0, updated_at timestamptz);
INSERT INTO items SELECT n, n, n, n FROM generate_series(1, 4) n;
CREATE TABLE model AS TABLE items;
CREATE TABLE versions AS SELECT ''::text AS entry, * FROM items WITH NO DATA;
SELECT audit_changes('items');
CREATE FUNCTION pick(count int) RETURNS int LANGUAGE sql RETURN 1 + floor(random() * count);
CREATE FUNCTION data(item anyelement) RETURNS jsonb LANGUAGE sql AS $$ SELECT to_jsonb(item) - '{entry, lock_version, updated_at}'::text[] $$;

CREATE PROCEDURE run_rounds(first int, last int) LANGUAGE plpgsql AS $$
DECLARE
    save CONSTANT text := 'UPDATE %s SET lock_version = lock_version + 1, updated_at = now(), %s WHERE id = %s';
    remember CONSTANT text := 'INSERT INTO versions SELECT last_entry(), * FROM items WHERE id = $1';
    item int;
    mistake text;
    confirmed text;
    change text;
    live jsonb;
    version record;
BEGIN
    FOR round IN first .. last LOOP
        item := pick(4);
        EXECUTE CASE pick(3) WHEN 1 THEN 'DELETE FROM items WHERE id = ' || item
                ELSE format(save, 'items', format('price = %s, name%s = %L', pick(99), round - 1, pick(9)), item) END;
        EXECUTE remember USING item;
        mistake := undo();
        confirmed := confirmed('inexact public.items');
        COMMIT;
        FOR item IN SELECT id FROM items ORDER BY id LOOP
            CONTINUE WHEN pick(2) = 1;
            change := 'stock = ' || pick(99);
            EXECUTE format(save, 'items', change, item) || ';' || format(save, 'model', change, item);
            EXECUTE remember USING item;
        END LOOP;
        change := 'ALTER TABLE %1$s RENAME name%3$s TO name%2$s;' || CASE pick(3)
            WHEN 1 THEN 'ALTER TABLE %1$s ADD extra%2$s int NOT NULL DEFAULT %2$s; ALTER TABLE %1$s ALTER extra%2$s DROP DEFAULT'
            WHEN 2 THEN 'ALTER TABLE %1$s ALTER price TYPE numeric(1%2$s, 1)'
            ELSE 'ALTER TABLE %1$s DROP IF EXISTS extra%3$s' END;
        EXECUTE (SELECT string_agg(format(change, target, round, round - 1), ';') FROM unnest('{items, model, versions}'::text[]) target);
        COMMIT;
        -- Only a deleted row that has lost the value of a dropped column needs a confirmation.
        BEGIN
            EXECUTE mistake;
        EXCEPTION WHEN object_not_in_prerequisite_state THEN
            PERFORM test.holds(change ~ 'DROP IF EXISTS', SQLERRM);
            EXECUTE confirmed;
        END;
        COMMIT;
        PERFORM test.equal(ARRAY(SELECT data(i) FROM items i ORDER BY id), ARRAY(SELECT data(m) FROM model m ORDER BY id), 'undo ' || round);

        SELECT id, entry, data(v) INTO STRICT version FROM versions v ORDER BY random() LIMIT 1;
        live := (SELECT to_jsonb(i) FROM items i WHERE id = version.id);
        DELETE FROM items WHERE id = version.id AND round % 3 = 0;
        PERFORM restore_row('items', version.id::text, version.entry);
        PERFORM test.equal((SELECT data(i) FROM items i WHERE id = version.id), version.data, 'version ' || round);
        PERFORM test.equal(lock_version, (live ->> 'lock_version')::int + (round % 3 = 0 OR data(live) <> version.data)::int)
        FROM items WHERE id = version.id;
        EXECUTE 'DELETE FROM model; INSERT INTO model TABLE items';
        COMMIT;
    END LOOP;
END $$;

SELECT setseed(0.74);
CALL run_rounds(1, 10);
SELECT set_option('items', 'record', 'changes');
CALL run_rounds(11, 24);
SELECT test.equal(count(*), 0) FROM verify_recording('items');
