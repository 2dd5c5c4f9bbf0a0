-- Users, each with a phone number, and their accounts in auth.users.

CREATE TABLE users (
    id              uuid        NOT NULL DEFAULT gen_random_uuid(),
    phone_e164      text        NOT NULL,
    phone_hash      text        NOT NULL,
    first_name      text        NOT NULL,
    last_name       text        NOT NULL,
    birthday        date        NOT NULL,
    email           @type_of:users.email:citext@,
    state           user_state  NOT NULL DEFAULT 'unverified',
    sms_consent     boolean     NOT NULL,
    age_consent     boolean     NOT NULL,
    terms_consent   boolean     NOT NULL,
    privacy_consent boolean     NOT NULL,
    region_id       uuid,
    suspended_at    timestamptz,
    deleted_at      timestamptz,
    created_at      timestamptz NOT NULL DEFAULT now(),
    updated_at      timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT users_pkey PRIMARY KEY (id),
    CONSTRAINT users_phone_hash_uniq UNIQUE (phone_hash),
    CONSTRAINT users_phone_e164_uniq UNIQUE (phone_e164),
    CONSTRAINT users_phone_e164_check CHECK (
        phone_e164 ~ '^\+[1-9][0-9]{6,14}$'
        OR (deleted_at IS NOT NULL AND phone_e164 = 'deleted:' || id)),
    CONSTRAINT users_phone_hash_check CHECK (char_length(phone_hash) BETWEEN 20 AND 500),
    CONSTRAINT users_names_check CHECK (btrim(first_name) <> '' AND btrim(last_name) <> ''),
    -- Users must consent before they are verified. sms_consent is checked by a trigger instead,
    -- because a verified user can withdraw it.
    CONSTRAINT users_verified_check CHECK (
        state <> 'verified' OR (age_consent AND terms_consent AND privacy_consent)),
    CONSTRAINT users_suspended_at_check CHECK ((state = 'suspended') <= (suspended_at IS NOT NULL)),
    CONSTRAINT users_deleted_at_check CHECK ((state = 'deleted') <= (deleted_at IS NOT NULL))
);
COMMENT ON TABLE users IS
    'The core record of a person, keyed by phone. Soft-deleted by delete_user(id).';
COMMENT ON COLUMN users.phone_hash IS
    'The result of phone_hash(e164, pepper), which identifies the number in logs and safety records. The pepper is the application''s secret, and is not stored in the database.';
COMMENT ON COLUMN users.deleted_at IS
    'The time of a soft deletion. Setting it removes the user from upcoming LinkUps. While it is set, the user reads nothing and gets no invites or messages. To erase the user''s data, call delete_user.';
COMMENT ON COLUMN users.email IS
    'Stored in lower case. The type is citext if the database had that extension at the installation, and otherwise text.';
SELECT community_core.create_value_rules('users',
    '{"phone_e164": "phone", "first_name": "name", "last_name": "name", "email": "email", "birthday": "finite"}',
    checks => '{"users_phone_e164_check": "phone_e164 must be a phone number with its country, such as +14155550100",
                "users_names_check": "first_name must not be blank, and neither must last_name"}');
CREATE INDEX users_region_idx ON users (region_id);
CREATE INDEX users_state_idx ON users (state);

CREATE OR REPLACE FUNCTION phone_hash(e164 text, pepper text) RETURNS text
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
SET search_path = pg_catalog, pg_temp SET standard_conforming_strings = on AS $$
BEGIN
    e164 := coalesce(community_core.clean_value('phone', e164), e164);
    IF e164 !~ '^\+[1-9][0-9]{6,14}$' THEN
        RAISE EXCEPTION '"%" is not a phone number in E.164 form', e164
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Write it as +14155550100.';
    ELSIF pepper = '' THEN
        RAISE EXCEPTION 'the pepper is empty' USING ERRCODE = 'invalid_parameter_value',
            HINT = 'Give the application''s secret; without one the hash of a phone number is easily guessed.';
    END IF;
    RETURN pg_catalog.encode(pg_catalog.sha256(pg_catalog.convert_to(e164 || pepper, 'UTF8')), 'hex');
END;
$$;
COMMENT ON FUNCTION phone_hash(text, text) IS
$$Returns the SHA-256 of a phone number followed by a secret, in hex.
Arguments:
- e164: The phone number with its country code, such as `+14155550100`.
- pepper: The application's secret, which the database does not store.
Errors:
- 22023: The number is not valid, or the pepper is empty.
Example:
-- As the service:
SELECT phone_hash('+14155550100', 'secret');$$;
GRANT EXECUTE ON FUNCTION phone_hash(text, text) TO service_role;

CREATE OR REPLACE FUNCTION lower_email() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.email := pg_catalog.lower(NEW.email);
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION lower_email() IS
    'Trigger: stores the column email in lower case, so that unique keys and ON CONFLICT disregard case.';
CREATE OR REPLACE TRIGGER users_lower_email BEFORE INSERT OR UPDATE OF email ON users
    FOR EACH ROW EXECUTE FUNCTION lower_email();

CREATE OR REPLACE FUNCTION keep_user_lifecycle() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_OP = 'INSERT' THEN
        -- The row that an upsert proposes must pass the CHECKs before it updates the existing one.
        NEW.suspended_at := coalesce(NEW.suspended_at, CASE NEW.state WHEN 'suspended' THEN now() END);
        NEW.deleted_at := coalesce(NEW.deleted_at, CASE NEW.state WHEN 'deleted' THEN now() END);
        RETURN NEW;
    END IF;
    IF NEW.state = 'suspended' AND OLD.state <> 'suspended' THEN
        NEW.suspended_at := now();
    ELSIF NEW.state NOT IN ('suspended', 'deleted') THEN
        NEW.suspended_at := NULL;
    END IF;
    IF NEW.state = 'deleted' AND OLD.state <> 'deleted' THEN
        NEW.deleted_at := now();
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_user_lifecycle() IS
    'Trigger: suspended_at and deleted_at follow the state.';
CREATE OR REPLACE TRIGGER users_keep_lifecycle BEFORE INSERT OR UPDATE OF state ON users
    FOR EACH ROW EXECUTE FUNCTION keep_user_lifecycle();

CREATE OR REPLACE FUNCTION admit_user() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NEW.birthday > timezone('UTC', now())::date - make_interval(years => community_core.linkup_setting('minimum_age')) THEN
        RAISE EXCEPTION 'user % is not % years old', NEW.id, community_core.linkup_setting('minimum_age')
            USING ERRCODE = 'check_violation', HINT = 'Only adults are verified (setting community_core.linkup_minimum_age).';
    ELSIF NOT NEW.sms_consent AND coalesce(OLD.state, 'unverified') = 'unverified' THEN
        RAISE EXCEPTION 'user % has not consented to text messages', NEW.id
            USING ERRCODE = 'check_violation', HINT = 'Record sms_consent before the verification.';
    -- users_verified_check does not see an import in a later state.
    ELSIF TG_OP = 'INSERT' AND NOT (NEW.age_consent AND NEW.terms_consent AND NEW.privacy_consent) THEN
        RAISE EXCEPTION 'user % cannot be % without age_consent, terms_consent and privacy_consent', NEW.id, NEW.state
            USING ERRCODE = 'check_violation', HINT = 'Import the user as unverified.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION admit_user() IS
    'Trigger: only adults who consent are verified, or imported in a later state (23514).';
CREATE OR REPLACE TRIGGER users_admit BEFORE UPDATE OF state ON users
    FOR EACH ROW WHEN (NEW.state = 'verified' AND OLD.state <> 'verified')
    EXECUTE FUNCTION admit_user();
-- This is an AFTER trigger, because a BEFORE INSERT trigger would also fire for an upsert of an
-- existing user.
CREATE OR REPLACE TRIGGER users_admit_import AFTER INSERT ON users
    FOR EACH ROW WHEN (NEW.state NOT IN ('unverified', 'deleted')) EXECUTE FUNCTION admit_user();
CREATE OR REPLACE TRIGGER users_keep_initial_state AFTER INSERT ON users
    FOR EACH ROW EXECUTE FUNCTION keep_state();
CREATE OR REPLACE TRIGGER users_keep_state BEFORE UPDATE OF state ON users
    FOR EACH ROW EXECUTE FUNCTION keep_state();
CREATE OR REPLACE TRIGGER users_record_creation AFTER INSERT ON users
    FOR EACH ROW EXECUTE FUNCTION record_move();
CREATE OR REPLACE TRIGGER users_record_move AFTER UPDATE OF state ON users
    FOR EACH ROW WHEN (OLD.state <> NEW.state) EXECUTE FUNCTION record_move();

CREATE TABLE auth_user_map (
    auth_user_id uuid        NOT NULL,
    user_id      uuid        NOT NULL,
    created_at   timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT auth_user_map_pkey PRIMARY KEY (auth_user_id),
    CONSTRAINT auth_user_map_user_id_key UNIQUE (user_id),
    CONSTRAINT auth_user_map_auth_user_id_fkey
        FOREIGN KEY (auth_user_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT auth_user_map_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE
);
COMMENT ON TABLE auth_user_map IS
    'The user that belongs to each account in auth.users. Only the service writes it.';
CREATE POLICY auth_user_map_select_own ON auth_user_map
    FOR SELECT TO authenticated USING (auth_user_id = (SELECT auth.uid()));

-- PL/pgSQL plans its queries once a session. A function in SQL would plan them for every query that
-- calls it.
CREATE OR REPLACE FUNCTION current_user_id() RETURNS uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN (SELECT m.user_id FROM @schema@.auth_user_map m JOIN @schema@.users u ON u.id = m.user_id
            WHERE m.auth_user_id = auth.uid() AND u.deleted_at IS NULL AND community_core.is_living_account(m.auth_user_id));
END;
$$;
COMMENT ON FUNCTION current_user_id() IS
$$Returns the id of the user that `auth_user_map` assigns to the caller's account.

The result is NULL if there is no such user, or the user or the account is deleted.
Errors: None.
Example:
-- As Ada:
SELECT first_name FROM users WHERE id = current_user_id();$$;
GRANT EXECUTE ON FUNCTION current_user_id() TO authenticated, service_role;

CREATE OR REPLACE FUNCTION require_self(user_id uuid) RETURNS void
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF @schema@.is_service() THEN
        RETURN;
    ELSIF @schema@.current_user_id() IS NULL THEN
        RAISE EXCEPTION 'this account is not registered as a user'
            USING ERRCODE = 'insufficient_privilege', HINT = 'Register by phone first.';
    ELSIF user_id IS DISTINCT FROM @schema@.current_user_id() THEN
        RAISE EXCEPTION 'you are not user %', coalesce(user_id::text, 'NULL')
            USING ERRCODE = 'insufficient_privilege', HINT = 'Use your own id, which current_user_id() returns.';
    END IF;
END;
$$;
COMMENT ON FUNCTION require_self(uuid) IS
$$Raises an error unless the caller is the given user or the service.
Arguments:
- user_id: The user, by the id in `users`.
Errors:
- 42501: The caller is another user, or the account has no user.
Example:
-- As Ada:
-- This fails:
SELECT require_self(:'ben');$$;
GRANT EXECUTE ON FUNCTION require_self(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION require_own_row() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT @schema@.acts_as_owner(TG_RELID) THEN
        PERFORM @schema@.require_self((pg_catalog.to_jsonb(NEW) ->> TG_ARGV[0])::uuid);
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION require_own_row() IS
    'Trigger whose argument names a column: people insert rows about themselves only. Row security says the same, without a reason (42501).';

CREATE POLICY users_select_own ON users
    FOR SELECT TO authenticated USING (id = (SELECT @schema@.current_user_id()));
CREATE POLICY users_update_own ON users
    FOR UPDATE TO authenticated
    USING (id = (SELECT @schema@.current_user_id()))
    WITH CHECK (id = (SELECT @schema@.current_user_id()));
-- Users cannot change their phone number, birthday or consents, because their verification depends
-- on these values.
SELECT community_core.protect_columns('users', maintained => '{updated_at}',
    server => '{phone_hash, region_id, suspended_at, deleted_at, created_at}',
    functions => '{"state": "delete_user to leave; the service makes all other moves",
        "phone_e164": "the service: it verifies the new number", "birthday": "the service: verification rests on it",
        "sms_consent": "the service: it records consents", "age_consent": "the service: it records consents",
        "terms_consent": "the service: it records consents", "privacy_consent": "the service: it records consents"}');
