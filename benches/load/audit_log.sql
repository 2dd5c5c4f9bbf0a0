-- Rows to insert, and three tables whose changes are recorded.
--   chained  by the audit engine
--   plain    by a row trigger in PL/pgSQL that writes the same entry without a chain. It records
--            auth.uid() and has the owner's rights, since clients must not write the log themselves.
--   bare     by a row trigger that records no actor and has the client's rights: the least that any trigger costs

CREATE TABLE source AS
SELECT gen_random_uuid() AS id, md5((i % 8)::text)::uuid AS organization_id, 'customer ' || i AS name,
       'customer' || i || '@example.org' AS email, repeat(md5(i::text), 8) AS notes, (i * 1.25)::numeric(12, 2) AS amount,
       i AS visits, i % 2 = 0 AS active, timestamptz '2026-01-01' + i * interval '1 minute' AS created_at
FROM generate_series(1, :rows) i;

CREATE PROCEDURE make_tables() LANGUAGE plpgsql AS $make$
DECLARE
    rival text;
BEGIN
    FOREACH rival IN ARRAY ARRAY['bare', 'plain', 'chained'] LOOP
        EXECUTE format('DROP SCHEMA IF EXISTS %1$I CASCADE; CREATE SCHEMA %1$I;
            CREATE TABLE %1$I.target (LIKE public.source, PRIMARY KEY (id));
            CREATE TABLE %1$I.log (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), organization_id uuid, user_id uuid,
                action text NOT NULL, table_name text NOT NULL, record_id uuid, old_data jsonb, new_data jsonb,
                created_at timestamptz DEFAULT now())', rival);
    END LOOP;
    CREATE FUNCTION bare.note() RETURNS trigger LANGUAGE plpgsql AS $$
    BEGIN
        INSERT INTO bare.log (organization_id, action, table_name, record_id, new_data)
        VALUES (NEW.organization_id, TG_OP, TG_TABLE_NAME, NEW.id, to_jsonb(NEW));
        RETURN NULL;
    END $$;
    CREATE TRIGGER note AFTER INSERT ON bare.target FOR EACH ROW EXECUTE FUNCTION bare.note();
    CREATE FUNCTION plain.note() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    BEGIN
        INSERT INTO plain.log (organization_id, user_id, action, table_name, record_id, new_data)
        VALUES (NEW.organization_id, auth.uid(), TG_OP, TG_TABLE_NAME, NEW.id, to_jsonb(NEW));
        RETURN NULL;
    END $$;
    CREATE TRIGGER note AFTER INSERT ON plain.target FOR EACH ROW EXECUTE FUNCTION plain.note();
    PERFORM community_core.create_audit_log('chained.log', '{organization_id}');
    PERFORM community_core.audit_changes('chained.target', 'chained.log');
END $make$;

-- A log with 20 entries of each person.
CREATE PROCEDURE make_people(log text, entries bigint) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('CREATE TABLE %I (id bigint PRIMARY KEY, person uuid, note text)', log);
    EXECUTE format('INSERT INTO %I SELECT i, md5((i %% ($1 / 20))::text)::uuid, $2 || i FROM generate_series(1, $1) i', log)
        USING entries, 'entry ';
    PERFORM community_core.create_audit_log(log::regclass, erasable => '{person}');
END $$;
