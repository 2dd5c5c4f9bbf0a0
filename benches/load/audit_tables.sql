-- Creates the tables of audit_tables.sh. Each work has a schema ours_<work> under audit_tables(), and a schema plain_<work>.

-- The rival writes the same facts, and indexes the key, the row and the time. Its triggers have the owner's rights, since
-- clients must not write the log themselves. Like audit_tables(), it skips a table without a primary key.
CREATE PROCEDURE record_by_hand(schema regnamespace) LANGUAGE plpgsql AS $$
DECLARE
    target record;
BEGIN
    FOR target IN
        SELECT c.relname, a.attname FROM pg_class c
        JOIN pg_index i ON i.indrelid = c.oid AND i.indisprimary
        JOIN pg_attribute a ON (a.attrelid, a.attnum) = (c.oid, i.indkey[0])
        WHERE c.relnamespace = schema
    LOOP
        EXECUTE format($create$
            CREATE FUNCTION %1$s.note_%2$s() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp
            AS $body$ BEGIN
                INSERT INTO %1$s.audit_log (table_schema, table_name, operation, record_id, old_record_id, actor_id, role, context,
                                            old_data, new_data)
                VALUES (TG_TABLE_SCHEMA, TG_TABLE_NAME, TG_OP, coalesce(NEW.%3$I, OLD.%3$I), nullif(OLD.%3$I, NEW.%3$I),
                        current_setting('request.jwt.claims')::jsonb ->> 'sub',
                        coalesce(nullif(current_setting('role'), 'none'), session_user),
                        nullif(current_setting('community_core.audit_context', true), ''), to_jsonb(OLD), to_jsonb(NEW));
                RETURN NULL;
            END $body$;
            CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON %1$s.%2$s FOR EACH ROW EXECUTE FUNCTION %1$s.note_%2$s()
        $create$, schema, target.relname, target.attname);
    END LOOP;
    EXECUTE format('
        CREATE TABLE %1$s.audit_log (
            id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, created_at timestamptz NOT NULL DEFAULT now(),
            transaction_id xid8 DEFAULT pg_current_xact_id(), table_schema text NOT NULL, table_name text NOT NULL,
            operation text NOT NULL, record_id text, old_record_id text, actor_id text, role text, context text,
            old_data jsonb, new_data jsonb, happened_at timestamptz DEFAULT clock_timestamp(), login text DEFAULT session_user);
        CREATE INDEX ON %1$s.audit_log (record_id, table_name);
        CREATE INDEX ON %1$s.audit_log (created_at)', schema);
END $$;

CREATE PROCEDURE record_both(work text) LANGUAGE plpgsql AS $$
BEGIN
    CALL record_by_hand(('plain_' || work)::regnamespace);
    PERFORM community_core.audit_tables(schema => 'ours_' || work);
END $$;

-- Copies the accounts that audit.sql makes in this shape.
CREATE PROCEDURE make_accounts(work text, rows bigint) LANGUAGE plpgsql AS $$
DECLARE
    schema text;
BEGIN
    CALL make_shaped_rivals(rows, work);
    FOREACH schema IN ARRAY ARRAY['ours_' || work, 'plain_' || work] LOOP
        EXECUTE format('CREATE SCHEMA %1$s; CREATE TABLE %1$s.accounts AS TABLE plain.accounts;
                        ALTER TABLE %1$s.accounts ADD PRIMARY KEY (id); ANALYZE %1$s.accounts', schema);
    END LOOP;
    CALL record_both(work);
END $$;
