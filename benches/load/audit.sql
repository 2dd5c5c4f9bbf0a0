-- Tables that are recorded with the one call, beside a row trigger in PL/pgSQL that writes the same columns, without seals and
-- without the indexes for undo. That trigger has the owner's rights, since clients must not write the log themselves.

CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO plain.audit_log (transaction_id, table_schema, table_name, operation, record_id, old_record_id,
                                 actor_id, role, context, old_data, new_data)
    VALUES (pg_current_xact_id(), TG_TABLE_SCHEMA, TG_TABLE_NAME, TG_OP, coalesce(NEW.id, OLD.id), nullif(OLD.id, NEW.id),
            current_setting('request.jwt.claims')::jsonb ->> 'sub', coalesce(nullif(current_setting('role'), 'none'), session_user),
            nullif(current_setting('community_core.audit_context', true), ''), to_jsonb(OLD), to_jsonb(NEW));
    RETURN NULL;
END $$;

-- `key` is SQL for the key of row number i.
CREATE PROCEDURE make_table(schema text, rows bigint, key text DEFAULT 'i', erasable boolean DEFAULT false) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('DROP SCHEMA IF EXISTS %1$I CASCADE; CREATE SCHEMA %1$I;
        CREATE TABLE %1$I.accounts AS
        SELECT %2$s AS id, ''customer '' || i AS name, 0::bigint AS cents FROM generate_series(1, %3$s::bigint) AS i;
        ALTER TABLE %1$I.accounts ADD PRIMARY KEY (id); ANALYZE %1$I.accounts', schema, key, rows);
    IF schema <> 'plain' THEN
        PERFORM community_core.audit_changes(format('%I.accounts', schema)::regclass, erasable => erasable);
    END IF;
END $$;

CREATE PROCEDURE make_rivals(rows bigint) LANGUAGE plpgsql AS $$
BEGIN
    CALL make_table('chained', rows);
    CALL make_table('laned', rows);
    CALL make_table('plain', rows);
    PERFORM community_core.set_option('laned.audit_log', 'lanes', '16');
    CREATE TABLE plain.audit_log (LIKE chained.audit_log INCLUDING ALL);
    DROP INDEX plain.audit_log_hashtext_id_idx, plain.audit_log_table_name_id_idx;
    CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON plain.accounts FOR EACH ROW EXECUTE FUNCTION note();
END $$;

CREATE FUNCTION random_text(bytes integer) RETURNS text LANGUAGE sql VOLATILE RETURN (
    SELECT string_agg(md5(random()::text), '') FROM generate_series(1, bytes / 32));

-- The laned table records changes only. A wide table has 40 columns, and that of the shape text has a text of 50 KB.
CREATE PROCEDURE make_shaped_rivals(rows bigint, shape text) LANGUAGE plpgsql AS $$
DECLARE
    kinds CONSTANT text[] := ARRAY['integer DEFAULT random() * 1e6', 'text DEFAULT left(md5(random()::text), 16)',
                                   'timestamptz DEFAULT clock_timestamp()', 'boolean DEFAULT random() < 0.5'];
    more CONSTANT text := CASE shape
        WHEN 'wide' THEN (SELECT string_agg(format('ADD column_%s %s', i, kinds[1 + i % 4]), ', ') FROM generate_series(4, 40) AS i)
        WHEN 'text' THEN 'ADD body text DEFAULT random_text(50000)' END;
BEGIN
    CALL make_rivals(rows);
    IF more IS NOT NULL THEN
        EXECUTE format('ALTER TABLE plain.accounts %1$s; ALTER TABLE laned.accounts %1$s', more);
    END IF;
    PERFORM community_core.set_option('laned.accounts', 'record', 'changes');
END $$;

-- Adds a copy of the plain table that audit_tables() records without any further choice.
CREATE PROCEDURE make_default_table() LANGUAGE plpgsql AS $$
BEGIN
    DROP SCHEMA IF EXISTS defaults, defaults_audit CASCADE;
    CREATE SCHEMA defaults;
    CREATE TABLE defaults.accounts AS TABLE plain.accounts;
    ALTER TABLE defaults.accounts ADD PRIMARY KEY (id);
    ANALYZE defaults.accounts;
    PERFORM community_core.audit_tables(schema => 'defaults');
END $$;

-- The laned table has 40 columns, and its mapping chooses the changed ones.
CREATE PROCEDURE make_mapped_rivals(rows bigint) LANGUAGE plpgsql AS $$
BEGIN
    CALL make_shaped_rivals(rows, 'wide');
    PERFORM community_core.set_option('laned.accounts', 'record', 'rows');
    PERFORM community_core.audit_changes('laned.accounts', 'laned.audit_log', erasable => false, mapping => '{
        "transaction_id": "transaction", "table_schema": "schema", "table_name": "table", "operation": "operation",
        "record_id": "key", "old_record_id": "old.key", "actor_id": "user", "role": "role", "context": "context",
        "old_data": "old.changed", "new_data": "new.changed"}');
END $$;

CREATE FUNCTION bytes_of_log(schema regnamespace) RETURNS numeric LANGUAGE sql RETURN (
    SELECT sum(pg_total_relation_size(oid)) FROM pg_class WHERE relnamespace = schema AND relkind = 'r' AND relname LIKE 'audit_log%');

-- A log with a checkpoint, and 1,000 entries after it.
CREATE TABLE checkpoints (log text, checkpoint text);
CREATE PROCEDURE make_log(log text, entries bigint) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('CREATE TABLE %1$I (id bigint PRIMARY KEY, note text);
                    INSERT INTO %1$I SELECT i, md5(i::text) FROM generate_series(1, %2$s) AS i', log, entries);
    PERFORM community_core.create_audit_log(log::regclass);
    INSERT INTO checkpoints VALUES (log, community_core.audit_checkpoint(log::regclass));
    EXECUTE format('INSERT INTO %I SELECT %s + i, md5(i::text) FROM generate_series(1, 1000) AS i', log, entries);
END $$;
