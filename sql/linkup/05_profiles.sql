-- Profiles, as learned from interviews and meetings, and the log of their changes.

CREATE TABLE profiles (
    id                  uuid          NOT NULL DEFAULT gen_random_uuid(),
    user_id             uuid          NOT NULL DEFAULT current_user_id(),
    state               profile_state NOT NULL DEFAULT 'empty',
    fingerprint         jsonb         NOT NULL DEFAULT '{}',
    activity_patterns   jsonb         NOT NULL DEFAULT '[]',
    boundaries          jsonb         NOT NULL DEFAULT '{}',
    preferences         jsonb         NOT NULL DEFAULT '{}',
    active_intent       jsonb,
    last_interview_step text,
    completed_at        timestamptz,
    stale_at            timestamptz,
    created_at          timestamptz   NOT NULL DEFAULT now(),
    updated_at          timestamptz   NOT NULL DEFAULT now(),
    CONSTRAINT profiles_pkey PRIMARY KEY (id),
    CONSTRAINT profiles_user_uniq UNIQUE (user_id),
    CONSTRAINT profiles_user_id_fkey FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE
);
COMMENT ON TABLE profiles IS
    'The results of a user''s interview: personality factors (the fingerprint), activity patterns and boundaries.';
COMMENT ON COLUMN profiles.fingerprint IS
    'Factors of any name, whose range_value and confidence are from 0 to 1; see valid_fingerprint.';
COMMENT ON COLUMN profiles.activity_patterns IS
    'Activities that the person likes, with times and motives; see valid_activity_patterns.';
COMMENT ON COLUMN profiles.boundaries IS
    'Activities and conditions that the person refuses; see valid_boundaries.';
SELECT community_core.create_value_rules('profiles',
    '{"fingerprint": "json", "activity_patterns": "json", "boundaries": "json", "preferences": "json",
      "active_intent": "json", "last_interview_step": "text 500"}');
CREATE INDEX profiles_state_idx ON profiles (state);
CREATE INDEX profiles_user_idx ON profiles (user_id);

CREATE POLICY profiles_select_self ON profiles
    FOR SELECT TO authenticated USING (user_id = (SELECT @schema@.current_user_id()));
CREATE POLICY profiles_insert_own ON profiles
    FOR INSERT TO authenticated WITH CHECK (user_id = (SELECT @schema@.current_user_id()));
CREATE POLICY profiles_update_self ON profiles
    FOR UPDATE TO authenticated
    USING (user_id = (SELECT @schema@.current_user_id()))
    WITH CHECK (user_id = (SELECT @schema@.current_user_id()));
-- The fingerprint and the state come from the interview.
SELECT community_core.protect_columns('profiles', maintained => '{updated_at}',
    immutable => '{user_id}', server => '{last_interview_step, completed_at, stale_at, created_at}',
    functions => '{"state": "the service: the interview moves it", "fingerprint": "the service: the interview writes it"}');
CREATE OR REPLACE TRIGGER profiles_own BEFORE INSERT ON profiles
    FOR EACH ROW EXECUTE FUNCTION require_own_row('user_id');

CREATE OR REPLACE FUNCTION valid_fingerprint(document jsonb) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp
AS $$ SELECT community_core.linkup_document_fault('fingerprint', document::text) IS NULL $$;
COMMENT ON FUNCTION valid_fingerprint(jsonb) IS
$$Checks whether a document is a Friend Fingerprint: factors of any name, whose `range_value` and `confidence` are from 0 to 1.

NULL and JSON null give false. `community_core.linkup_document_fault` describes the fault of a document.
Arguments:
- document: The JSON document to check.
Errors: None.
Example:
-- As Ada:
SELECT valid_fingerprint('{"social_pace": {"range_value": 0.4, "confidence": 0.55}}');$$;
CREATE OR REPLACE FUNCTION valid_activity_patterns(document jsonb) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp
AS $$ SELECT community_core.linkup_document_fault('activity_patterns', document::text) IS NULL $$;
COMMENT ON FUNCTION valid_activity_patterns(jsonb) IS
$$Checks whether a document is a list of activity patterns.
Arguments:
- document: The JSON document to check.
Errors: None.
Example:
-- As Ada:
SELECT valid_activity_patterns('[{"activity_key": "coffee", "confidence": 0.7}]');$$;
CREATE OR REPLACE FUNCTION valid_boundaries(document jsonb) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp
AS $$ SELECT community_core.linkup_document_fault('boundaries', document::text) IS NULL $$;
COMMENT ON FUNCTION valid_boundaries(jsonb) IS
$$Checks whether a document is an object of boundaries.
Arguments:
- document: The JSON document to check.
Errors: None.
Example:
-- As Ada:
SELECT valid_boundaries('{"no_thanks": ["bars"], "hard_constraints": {"smoking": false}}');$$;
CREATE OR REPLACE FUNCTION valid_brief(document jsonb) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN community_core.linkup_document_fault('brief', document::text) IS NULL;
END;
$$;
COMMENT ON FUNCTION valid_brief(jsonb) IS
$$Checks whether a document is the brief of a LinkUp.
Arguments:
- document: The JSON document to check.
Errors: None.
Example:
-- As Ada:
SELECT valid_brief('{"activity_key": "coffee", "time_window": "SAT_MORNING"}');$$;
GRANT EXECUTE
    ON FUNCTION valid_fingerprint(jsonb), valid_activity_patterns(jsonb), valid_boundaries(jsonb),
    valid_brief(jsonb) TO anon, authenticated, service_role;

-- Documents are validated by a trigger, because DROP EXTENSION CASCADE would drop a CHECK
-- constraint that calls the extension.
CREATE OR REPLACE FUNCTION check_document() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    row_now CONSTANT jsonb := pg_catalog.to_jsonb(NEW);
    row_old CONSTANT jsonb := CASE TG_OP WHEN 'UPDATE' THEN pg_catalog.to_jsonb(OLD) END;
    kind    text;
    fault   text;
BEGIN
    -- An erasure must not fail because a redacted document has another shape.
    IF TG_OP = 'UPDATE' AND TG_TABLE_NAME = 'linkups' THEN
        IF EXISTS (SELECT FROM @schema@.users u WHERE u.id = OLD.initiator_user_id AND u.state = 'deleted') THEN
            -- A client that read the LinkUp before the erasure would restore the initiator's name.
            IF NOT @schema@.acts_as_owner(TG_RELID) THEN
                NEW.brief := OLD.brief;
            END IF;
            RETURN NEW;
        END IF;
    END IF;
    FOREACH kind IN ARRAY TG_ARGV LOOP
        CONTINUE WHEN row_old -> kind = row_now -> kind;
        fault := community_core.linkup_document_fault(kind, (row_now -> kind)::text);
        IF fault IS NOT NULL THEN
            RAISE EXCEPTION '% of % is malformed at %', kind, TG_TABLE_NAME, fault
                USING ERRCODE = 'check_violation', HINT = pg_catalog.format('valid_%s(jsonb) and its comment show its shape.', kind);
        END IF;
    END LOOP;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION check_document() IS
    'Trigger whose arguments name columns: each has the shape of its name, else 23514 with the path of the fault.';
CREATE OR REPLACE TRIGGER profiles_check_documents
    BEFORE INSERT OR UPDATE OF fingerprint, activity_patterns, boundaries ON profiles
    FOR EACH ROW EXECUTE FUNCTION check_document('fingerprint', 'activity_patterns', 'boundaries');
CREATE OR REPLACE TRIGGER profiles_keep_initial_state AFTER INSERT ON profiles
    FOR EACH ROW EXECUTE FUNCTION keep_state();
CREATE OR REPLACE TRIGGER profiles_keep_state BEFORE UPDATE OF state ON profiles
    FOR EACH ROW EXECUTE FUNCTION keep_state();
CREATE OR REPLACE TRIGGER profiles_record_creation AFTER INSERT ON profiles
    FOR EACH ROW EXECUTE FUNCTION record_move();
CREATE OR REPLACE TRIGGER profiles_record_move AFTER UPDATE OF state ON profiles
    FOR EACH ROW WHEN (OLD.state <> NEW.state) EXECUTE FUNCTION record_move();

CREATE OR REPLACE FUNCTION admit_profile() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF EXISTS (SELECT FROM @schema@.users u WHERE u.id = NEW.user_id AND u.state IN ('unverified', 'deleted')) THEN
        RAISE EXCEPTION 'a profile cannot begin as %, because user % is unverified or deleted', NEW.state, NEW.user_id
            USING ERRCODE = 'check_violation', HINT = 'Import the profile as empty.';
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION admit_profile() IS
    'Trigger: a profile is imported in a later state only for a user who passed the checks of age and consent (23514).';
CREATE OR REPLACE TRIGGER profiles_admit_import AFTER INSERT ON profiles
    FOR EACH ROW WHEN (NEW.state <> 'empty') EXECUTE FUNCTION admit_profile();

CREATE OR REPLACE FUNCTION stamp_profile_state() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NEW.state IN ('complete_mvp', 'complete_full') THEN
        NEW.completed_at := coalesce(NEW.completed_at, now());
        NEW.stale_at := NULL;
    ELSIF NEW.state = 'stale' THEN
        NEW.stale_at := now();
    ELSIF NEW.state = 'empty' THEN
        NEW.completed_at := NULL;
        NEW.stale_at := NULL;
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION stamp_profile_state() IS 'Trigger: completed_at and stale_at follow the state.';
CREATE OR REPLACE TRIGGER profiles_stamp_state BEFORE UPDATE OF state ON profiles
    FOR EACH ROW WHEN (OLD.state <> NEW.state) EXECUTE FUNCTION stamp_profile_state();

CREATE TABLE profile_events (
    id              uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id         uuid        NOT NULL,
    event_type      text        NOT NULL,
    source          text        NOT NULL,
    payload         jsonb       NOT NULL,
    idempotency_key text        NOT NULL,
    correlation_id  uuid,
    created_at      timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT profile_events_pkey PRIMARY KEY (id),
    CONSTRAINT profile_events_idem_uniq UNIQUE (idempotency_key),
    CONSTRAINT profile_events_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE
);
COMMENT ON TABLE profile_events IS
    'The history of each profile. The database records every change, and the application can add its own events, such as the steps of an interview.';
COMMENT ON COLUMN profile_events.payload IS 'Each changed column with its old and new value.';
CREATE INDEX profile_events_user_idx ON profile_events (user_id);
CREATE INDEX profile_events_type_idx ON profile_events (event_type);
SELECT community_core.protect_columns('profile_events', maintained => '{created_at}');
CREATE POLICY profile_events_select_own ON profile_events
    FOR SELECT TO authenticated USING (user_id = (SELECT @schema@.current_user_id()));

CREATE OR REPLACE FUNCTION record_profile_change() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    old_row CONSTANT jsonb := CASE TG_OP WHEN 'UPDATE' THEN pg_catalog.to_jsonb(OLD) ELSE '{}' END;
    changes jsonb;
BEGIN
    SELECT pg_catalog.jsonb_object_agg(c.key, pg_catalog.jsonb_build_object('from', old_row -> c.key, 'to', c.value))
    INTO changes
    FROM pg_catalog.jsonb_each(pg_catalog.to_jsonb(NEW)) c
    WHERE c.key NOT IN ('id', 'user_id', 'created_at', 'updated_at')
      AND c.value IS DISTINCT FROM coalesce(old_row -> c.key, 'null');
    -- An UPDATE that changes nothing writes no event.
    IF changes IS NOT NULL THEN
        INSERT INTO @schema@.profile_events (user_id, event_type, source, payload, idempotency_key, correlation_id)
        SELECT NEW.user_id, CASE TG_OP WHEN 'INSERT' THEN 'profile_created' ELSE 'profile_updated' END,
               coalesce(auth.role(), session_user), changes,
               pg_catalog.format('profiles:%s:%s:%s', NEW.id, pg_catalog.pg_current_xact_id(),
                   (SELECT pg_catalog.count(*) FROM @schema@.profile_events e WHERE e.user_id = NEW.user_id)),
               @schema@.request_correlation_id();
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION record_profile_change() IS
    'Trigger: writes what changed in a profile to profile_events; nothing where nothing changed.';
CREATE OR REPLACE TRIGGER profiles_record_change AFTER INSERT OR UPDATE ON profiles
    FOR EACH ROW EXECUTE FUNCTION record_profile_change();
