-- Consents, and the log of every change. The log has no foreign key to the user: deleting a user
-- erases the person from the log and keeps the entries.

CREATE TABLE consent_preferences (
    id         uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id    uuid        NOT NULL DEFAULT auth.uid(),
    category   text        NOT NULL,
    enabled    boolean     NOT NULL DEFAULT false,
    updated_at timestamptz NOT NULL DEFAULT now(),
    text_version text,
    CONSTRAINT consent_preferences_pkey PRIMARY KEY (id),
    CONSTRAINT consent_preferences_user_id_category_key UNIQUE (user_id, category),
    CONSTRAINT consent_preferences_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT consent_preferences_text_version_check CHECK (char_length(text_version) <= 200),
    CONSTRAINT consent_preferences_category_check CHECK (
        category IN ('benchmarks', 'social_feed', 'directory', 'messaging', 'investor_intros'))
);
COMMENT ON TABLE consent_preferences IS
    'Consents of each person. A row that is not enabled, or was deleted, is a no. Only the person sees them.';
COMMENT ON COLUMN consent_preferences.text_version IS
    'The version of the text that the person agreed to, such as a date or a hash. It cannot be erased from consent_audit_log, so it must not identify the person.';
SELECT community_core.create_value_rules('consent_preferences', '{"text_version": "text 200"}');
CREATE INDEX consent_preferences_category_idx ON consent_preferences (category) WHERE enabled;

CREATE POLICY consent_preferences_select_own ON consent_preferences
    FOR SELECT TO authenticated USING (user_id = (SELECT @private@.caller_id()));
CREATE POLICY consent_preferences_insert_own ON consent_preferences
    FOR INSERT TO authenticated
    WITH CHECK (user_id = (SELECT @private@.caller_id())
                OR community_core.refuse_other_person(tableoid, 'user_id'));
CREATE POLICY consent_preferences_update_own ON consent_preferences
    FOR UPDATE TO authenticated
    USING (user_id = (SELECT @private@.caller_id())) WITH CHECK (user_id = (SELECT @private@.caller_id()));
CREATE POLICY consent_preferences_delete_own ON consent_preferences
    FOR DELETE TO authenticated USING (user_id = (SELECT @private@.caller_id()));
SELECT community_core.protect_columns('consent_preferences', maintained => '{updated_at}');

CREATE TABLE consent_audit_log (
    id             uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id        uuid,
    category       text        NOT NULL,
    previous_value boolean     NOT NULL,
    new_value      boolean     NOT NULL,
    changed_at     timestamptz NOT NULL DEFAULT now(),
    ip_address     text,
    user_agent     text,
    text_version   text,
    CONSTRAINT consent_audit_log_pkey PRIMARY KEY (id)
);
COMMENT ON TABLE consent_audit_log IS
    'Every change of consent, with the old and the new value. No role can change or delete an entry. The entries form a hash chain, so community_core.verify_audit detects tampering.';
COMMENT ON COLUMN consent_audit_log.user_id IS
    'The person who gave or withdrew the consent; NULL after the user is deleted. No foreign key, so that the entry stays.';
COMMENT ON COLUMN consent_audit_log.ip_address IS
    'The client''s IP address, from the header X-Forwarded-For or else X-Real-IP; NULL if there is none. The setting community_core.trusted_proxies determines which entry of the header is used.';
COMMENT ON COLUMN consent_audit_log.text_version IS
    'The version of the text that was agreed to or withdrawn; NULL if the consent had none.';
CREATE INDEX consent_audit_log_user_id_changed_at_idx
    ON consent_audit_log (user_id, changed_at DESC);

CREATE POLICY consent_audit_log_select_own ON consent_audit_log
    FOR SELECT TO authenticated USING (user_id = (SELECT @private@.caller_id()));

-- An adopted table's foreign key would delete entries, and NOT NULL would stop an erasure.
ALTER TABLE consent_audit_log DROP CONSTRAINT IF EXISTS consent_audit_log_user_id_fkey,
    ALTER user_id DROP NOT NULL, ALTER ip_address DROP NOT NULL, ALTER user_agent DROP NOT NULL;
-- The database sets changed_at, so that not even service_role can backdate an entry.
SELECT community_core.protect_columns('consent_audit_log', maintained => '{changed_at}');
SELECT community_core.create_audit_log(
    'consent_audit_log', erasable => '{user_id,ip_address,user_agent}');

CREATE TABLE @private@.deleted_consents (
    user_id  uuid NOT NULL,
    category text NOT NULL,
    CONSTRAINT deleted_consents_pkey PRIMARY KEY (user_id, category),
    CONSTRAINT deleted_consents_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE
);
COMMENT ON TABLE @private@.deleted_consents IS
    'The categories in which a person''s consent was ever deleted. Each counts as a no while consent_preferences has no row for it.';

CREATE OR REPLACE FUNCTION @private@.record_deleted_consent() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_OP = 'TRUNCATE' THEN
        INSERT INTO @private@.deleted_consents (user_id, category)
        SELECT c.user_id, c.category FROM @schema@.consent_preferences c WHERE community_core.is_living_account(c.user_id) IS NOT NULL
        ON CONFLICT DO NOTHING;
    ELSIF (OLD.user_id, OLD.category) IS DISTINCT FROM (NEW.user_id, NEW.category) THEN
        -- If the consent is being deleted with its account, auth.users no longer has the row.
        INSERT INTO @private@.deleted_consents (user_id, category)
        SELECT OLD.user_id, OLD.category WHERE community_core.is_living_account(OLD.user_id) IS NOT NULL ON CONFLICT DO NOTHING;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.record_deleted_consent() IS
    'Internal. Trigger: adds a consent that is deleted, or moved to another person or category, to deleted_consents.';
CREATE OR REPLACE TRIGGER consent_preferences_record_deletion
    AFTER UPDATE OR DELETE ON consent_preferences
    FOR EACH ROW EXECUTE FUNCTION @private@.record_deleted_consent();
CREATE OR REPLACE TRIGGER consent_preferences_record_truncate
    BEFORE TRUNCATE ON consent_preferences
    FOR EACH STATEMENT EXECUTE FUNCTION @private@.record_deleted_consent();

-- Policies and views call this as their reader. App roles cannot name it, and so cannot ask for
-- another person's consent.
CREATE OR REPLACE FUNCTION @private@.consents(member_id uuid, category text) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN coalesce(
        (SELECT c.enabled IS TRUE FROM @schema@.consent_preferences c
         WHERE c.user_id = member_id AND c.category = consents.category),
        (SELECT false FROM @private@.deleted_consents d WHERE d.user_id = member_id AND d.category = consents.category),
        consents.category <> 'benchmarks' AND NOT community_core.consent_gated(consents.category), false)
       AND community_core.is_living_account(member_id) IS TRUE;
END;
$$;
COMMENT ON FUNCTION @private@.consents(uuid, text) IS
    'Internal. Returns the member''s answer for a category. Without an answer, the setting community_core.consent_gates decides, but a benchmark always needs a yes. A closed account consents to nothing. Stable.';
GRANT EXECUTE ON FUNCTION @private@.consents(uuid, text) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION has_consent(member_id uuid, category text) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN @private@.consents(member_id, category);
END;
$$;
COMMENT ON FUNCTION has_consent(uuid, text) IS
$$Checks whether a member consents to a category.

A consent that is disabled or was deleted is a no. For a member who has never answered, the result is true unless the category is
`benchmarks`, is listed in the setting `consent_gates`, or is unknown. A deleted or soft-deleted account consents to nothing.
Arguments:
- member_id: The member, by the id of the account.
- category: The category of consent, such as `messaging`.
Errors: None.
Example:
-- As the service:
SELECT has_consent(:'ada', 'directory') AS ada, has_consent(:'ben', 'directory') AS ben;$$;
GRANT EXECUTE ON FUNCTION has_consent(uuid, text) TO service_role;

CREATE OR REPLACE FUNCTION may_act_as(person uuid DEFAULT auth.uid()) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN coalesce(may_act_as.person = @private@.caller_id(), false) OR community_core.is_service();
END;
$$;
COMMENT ON FUNCTION may_act_as(uuid) IS
    'Returns true if the caller is this person, the service or the owner. A deleted or soft-deleted account is nobody. person: without it, any signed-in person. Stable. For functions and views with the owner''s rights, which must reveal nothing to others. Example: SELECT may_act_as()';

-- PostgREST passes the request's headers as JSON in a setting, which any client of SQL can set to
-- anything. A log entry must not fail for that, hence OTHERS.
CREATE OR REPLACE FUNCTION request_header(VARIADIC names text[]) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    headers jsonb;
BEGIN
    headers := pg_catalog.current_setting('request.headers', true)::jsonb;
    RETURN (SELECT nullif(pg_catalog.left(headers ->> name, 500), '')
            FROM pg_catalog.unnest(names) WITH ORDINALITY AS n (name, place)
            WHERE headers ->> name <> '' ORDER BY place LIMIT 1);
EXCEPTION WHEN out_of_memory THEN RAISE;
          WHEN OTHERS THEN RETURN NULL;
END;
$$;
COMMENT ON FUNCTION request_header(text[]) IS
    'Returns the first of the named request headers that has a value, at most 500 characters; NULL if there is none or the setting request.headers is malformed. Stable. Example: SELECT request_header(''user-agent'')';

CREATE OR REPLACE FUNCTION log_consent_change() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    ip    text := coalesce(@private@.forwarded_address('x-forwarded-for'), @private@.forwarded_address('x-real-ip'));
    agent text := @schema@.request_header('user-agent');
    moved boolean := TG_OP = 'UPDATE'
                     AND (OLD.user_id, OLD.category) IS DISTINCT FROM (NEW.user_id, NEW.category);
BEGIN
    -- A row that is deleted with its user needs no entry, because the person is being erased from the log. Any other
    -- deletion is a withdrawal of consent.
    IF (TG_OP = 'DELETE' OR moved) AND OLD.enabled
       AND community_core.is_living_account(OLD.user_id) IS NOT NULL THEN
        INSERT INTO @schema@.consent_audit_log
            (user_id, category, previous_value, new_value, ip_address, user_agent, text_version)
        VALUES (OLD.user_id, OLD.category, true, false, ip, agent, OLD.text_version);
    END IF;
    IF TG_OP = 'INSERT' OR moved THEN
        INSERT INTO @schema@.consent_audit_log
            (user_id, category, previous_value, new_value, ip_address, user_agent, text_version)
        VALUES (NEW.user_id, NEW.category, false, NEW.enabled, ip, agent, NEW.text_version);
    ELSIF TG_OP = 'UPDATE' AND (OLD.enabled, OLD.text_version) IS DISTINCT FROM (NEW.enabled, NEW.text_version) THEN
        INSERT INTO @schema@.consent_audit_log
            (user_id, category, previous_value, new_value, ip_address, user_agent, text_version)
        VALUES (NEW.user_id, NEW.category, OLD.enabled, NEW.enabled, ip, agent, NEW.text_version);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION log_consent_change() IS
    'Trigger: writes each change of consent to consent_audit_log; a new row counts from false, a deleted one to false.';
CREATE OR REPLACE TRIGGER consent_preferences_log_change
    AFTER INSERT OR UPDATE OR DELETE ON consent_preferences
    FOR EACH ROW EXECUTE FUNCTION log_consent_change();

CREATE OR REPLACE FUNCTION log_consent_truncate() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @schema@.consent_audit_log (user_id, category, previous_value, new_value, text_version)
    SELECT c.user_id, c.category, true, false, c.text_version FROM @schema@.consent_preferences c WHERE c.enabled;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION log_consent_truncate() IS
    'Trigger: TRUNCATE takes every consent away, and the log says so.';
CREATE OR REPLACE TRIGGER consent_preferences_log_truncate
    BEFORE TRUNCATE ON consent_preferences
    FOR EACH STATEMENT EXECUTE FUNCTION log_consent_truncate();

CREATE OR REPLACE FUNCTION refuse_users_truncate() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RAISE EXCEPTION 'TRUNCATE of auth.users is not allowed'
        USING ERRCODE = 'insufficient_privilege',
              HINT = 'DELETE the users: that also erases them from the audit logs.';
END;
$$;
COMMENT ON FUNCTION refuse_users_truncate() IS
    'Trigger on auth.users: TRUNCATE would leave everybody''s identity in the consent log (42501).';
CREATE OR REPLACE TRIGGER "@schema:raw@_refuse_truncate"
    BEFORE TRUNCATE ON auth.users
    FOR EACH STATEMENT EXECUTE FUNCTION refuse_users_truncate();
