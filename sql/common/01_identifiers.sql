-- The current and former names, e-mail addresses and phone numbers of a person, which an erasure
-- searches for. Supabase's soft deletion overwrites them in auth.users, so the overwritten values
-- are stored here like those of any other change.

CREATE TABLE @private@.former_identifiers (
    person_id uuid        NOT NULL,
    kind      text        NOT NULL,
    value     text        NOT NULL,
    until     timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT former_identifiers_pkey PRIMARY KEY (person_id, kind, value),
    CONSTRAINT former_identifiers_person_id_fkey
        FOREIGN KEY (person_id) REFERENCES auth.users (id) ON DELETE CASCADE
);
COMMENT ON TABLE @private@.former_identifiers IS
    'Former names, addresses and numbers of accounts. They are deleted with the account.';
SELECT community_core.declare_personal_data('former_identifiers', 'person_id', covers => '{value}');

-- Only 100 values of each kind are kept, so that a member cannot slow down the erasure by changing
-- their name thousands of times.
CREATE OR REPLACE FUNCTION remember_identifier(store text, person uuid, kind text, value text)
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF char_length(value) BETWEEN 2 AND 254 THEN
        store := '@private@.' || quote_ident(store);
        EXECUTE format('INSERT INTO %s VALUES ($1, $2, $3) ON CONFLICT (person_id, kind, value) DO UPDATE SET until = now()', store)
            USING person, kind, value;
        EXECUTE format('DELETE FROM %1$s WHERE person_id = $1 AND kind = $2 AND value IN (
                            SELECT value FROM %1$s WHERE person_id = $1 AND kind = $2 ORDER BY until DESC OFFSET 100)', store)
            USING person, kind;
    END IF;
END;
$$;
COMMENT ON FUNCTION remember_identifier(text, uuid, text, text) IS
    'Stores a former identifier in a private table, and keeps the person''s last 100 of that kind. Volatile. For triggers of the module.';

CREATE OR REPLACE FUNCTION remember_account() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.remember_identifier('former_identifiers', NEW.id, i.kind, i.value)
    FROM (SELECT * FROM community_core.account_identifiers(to_jsonb(OLD))
          EXCEPT SELECT * FROM community_core.account_identifiers(to_jsonb(NEW))) i;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION remember_account() IS
    'Trigger on auth.users: remembers the identifiers that an account loses.';
-- The condition reads the row as JSON, because an application's auth.users may lack the columns
-- email, phone or raw_user_meta_data.
CREATE OR REPLACE TRIGGER "@schema:raw@_remember_account"
    AFTER UPDATE ON auth.users FOR EACH ROW
    WHEN (jsonb_path_query_array(to_jsonb(OLD),
        '$.keyvalue() ? (@.key like_regex "^(email|phone|raw_user_meta_data)$").value')
          <> jsonb_path_query_array(to_jsonb(NEW),
              '$.keyvalue() ? (@.key like_regex "^(email|phone|raw_user_meta_data)$").value'))
    EXECUTE FUNCTION remember_account();

CREATE OR REPLACE FUNCTION remember_display_name() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF OLD.display_name::text IS DISTINCT FROM NEW.display_name::text THEN
        PERFORM @schema@.remember_identifier('former_identifiers', u.id, 'name', OLD.display_name::text)
        FROM auth.users u WHERE u.id = (to_jsonb(OLD) ->> TG_ARGV[0])::uuid;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION remember_display_name() IS
    'Trigger: remembers the name that a profile loses. Argument: the column with the account.';

CREATE OR REPLACE FUNCTION known_identifiers(person uuid)
RETURNS TABLE (kind text, value text, until timestamptz)
LANGUAGE plpgsql STABLE ROWS 5 SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT i.kind, i.value, 'infinity'::timestamptz
    FROM auth.users u, community_core.account_identifiers(to_jsonb(u)) i WHERE u.id = person
    UNION ALL
    SELECT f.kind, f.value, f.until FROM @private@.former_identifiers f WHERE f.person_id = person;
END;
$$;
COMMENT ON FUNCTION known_identifiers(uuid) IS
    'Returns the present and former identifiers of an account. Stable. For other functions.';

CREATE OR REPLACE FUNCTION known_names(person uuid) RETURNS text[]
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT ARRAY(SELECT i.value FROM @schema@.known_identifiers(person) i WHERE i.kind = 'name');
$$;
COMMENT ON FUNCTION known_names(uuid) IS
    'Returns the names of an account and its former display names. Stable. For community_core.redact.';

CREATE OR REPLACE FUNCTION known_contacts(person uuid) RETURNS text[]
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT person::text || ARRAY(SELECT i.value FROM @schema@.known_identifiers(person) i WHERE i.kind <> 'name');
$$;
COMMENT ON FUNCTION known_contacts(uuid) IS
    'Returns the id, addresses and numbers of an account, former ones too. Stable. For community_core.redact.';

CREATE OR REPLACE FUNCTION known_addresses(person uuid)
RETURNS TABLE (address text, until timestamptz)
LANGUAGE sql STABLE ROWS 1 SET search_path = pg_catalog, pg_temp AS $$
    SELECT i.value, i.until FROM @schema@.known_identifiers(person) i
    WHERE CASE WHEN i.kind <> 'address' THEN false WHEN i.until = 'infinity' THEN true
               ELSE (SELECT true FROM auth.users u
                     WHERE lower(u.email) = i.value AND to_jsonb(u) -> 'email_confirmed_at' IS DISTINCT FROM 'null' LIMIT 1) IS NULL END;
$$;
COMMENT ON FUNCTION known_addresses(uuid) IS
    'Returns the confirmed addresses of an account, each with the time until which it was the account''s. Leaves out a former one that an account has now. Stable. For finding rows by address.';
