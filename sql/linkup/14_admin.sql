-- Administrators, and the audit log of their actions.

CREATE TABLE admin_users (
    id         uuid        NOT NULL DEFAULT gen_random_uuid(),
    email      @type_of:admin_users.email:citext@ NOT NULL,
    role       text        NOT NULL,
    created_at timestamptz NOT NULL DEFAULT now(),
    updated_at timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT admin_users_pkey PRIMARY KEY (id),
    CONSTRAINT admin_users_email_key UNIQUE (email),
    CONSTRAINT admin_users_role_check CHECK (role IN ('support', 'ops', 'engineering'))
);
COMMENT ON TABLE admin_users IS 'Administrators. They work through the server, as service_role.';
SELECT community_core.create_value_rules('admin_users', '{"email": "email"}');
CREATE OR REPLACE TRIGGER admin_users_lower_email BEFORE INSERT OR UPDATE OF email ON admin_users
    FOR EACH ROW EXECUTE FUNCTION lower_email();

ALTER TABLE safety_holds ADD CONSTRAINT safety_holds_applied_by_admin_fkey
    FOREIGN KEY (applied_by_admin) REFERENCES admin_users (id) ON DELETE SET NULL;

CREATE TABLE admin_audit_log (
    id            uuid        NOT NULL DEFAULT gen_random_uuid(),
    admin_user_id uuid,
    action        text        NOT NULL,
    target_type   text        NOT NULL,
    target_id     uuid,
    reason        text,
    payload       jsonb       DEFAULT '{}',
    created_at    timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT admin_audit_log_pkey PRIMARY KEY (id)
);
COMMENT ON TABLE admin_audit_log IS
    'The append-only log of administrators'' actions. The entries form a hash chain, so community_core.verify_audit detects tampering.';
COMMENT ON COLUMN admin_audit_log.admin_user_id IS
    'The administrator; NULL for the system. No foreign key, so that the entry outlives the admin''s account.';
COMMENT ON COLUMN admin_audit_log.payload IS
    'The change. NULL after the person whom it concerns is erased, like target_id and reason.';
CREATE INDEX admin_audit_action_idx ON admin_audit_log (action);
CREATE INDEX admin_audit_target_idx ON admin_audit_log (target_type, target_id);
CREATE INDEX admin_audit_log_admin_user_id_idx ON admin_audit_log (admin_user_id);
-- A chunk of a backfill is recorded once.
CREATE UNIQUE INDEX admin_audit_log_backfill_key ON admin_audit_log
    ((payload ->> 'name'), (payload ->> 'chunk')) WHERE action = 'backfill';
-- With an adopted table's constraints, deleting an admin would change entries, and payloads could
-- not be erased.
ALTER TABLE admin_audit_log DROP CONSTRAINT IF EXISTS admin_audit_log_admin_user_id_fkey,
    ALTER COLUMN payload DROP NOT NULL, ALTER reason DROP NOT NULL, ALTER target_id DROP NOT NULL;
-- reason and payload are listed twice, so that they are erased both with the user in
-- payload.user_id and with the user in target_id.
SELECT community_core.create_audit_log('admin_audit_log',
    erasable => '{payload.user_id,reason,payload,target_id,reason,payload}');
SELECT community_core.protect_columns('admin_audit_log', maintained => '{created_at}');

CREATE OR REPLACE FUNCTION current_admin_id() RETURNS uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT community_core.is_service() THEN
        RETURN NULL;
    END IF;
    RETURN (SELECT a.id FROM @schema@.admin_users a WHERE a.email = pg_catalog.lower(auth.jwt() ->> 'email'));
END;
$$;
COMMENT ON FUNCTION current_admin_id() IS
$$Returns the id of the admin for whom the service acts, or NULL.

The server names the admin with the claim `email` in `request.jwt.claims`.
Errors: None.
Example:
-- As the service:
INSERT INTO admin_users (email, role) VALUES ('ops@example.org', 'ops');
SET LOCAL request.jwt.claims = '{"role": "service_role", "email": "ops@example.org"}';
SELECT email FROM admin_users WHERE id = current_admin_id();$$;
GRANT EXECUTE ON FUNCTION current_admin_id() TO service_role;

CREATE OR REPLACE FUNCTION log_admin_action(
    action text, target_type text, target_id uuid DEFAULT NULL, reason text DEFAULT NULL,
    payload jsonb DEFAULT '{}')
RETURNS uuid
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    INSERT INTO @schema@.admin_audit_log (admin_user_id, action, target_type, target_id, reason, payload)
    VALUES (@schema@.current_admin_id(), log_admin_action.action, log_admin_action.target_type,
            log_admin_action.target_id, log_admin_action.reason, log_admin_action.payload)
    RETURNING id
$$;
COMMENT ON FUNCTION log_admin_action(text, text, uuid, text, jsonb) IS
$$Records an action that no trigger sees in `admin_audit_log`, and returns the id of the entry.
Arguments:
- action: The action, such as `viewed`.
- target_type, target_id: The kind and the id of the action's object.
- reason: The admin's reason.
- payload: Further details, as JSON. They and the reason can be erased only through `target_id` or the payload's key `user_id`.
Errors: None.
Example:
-- As the service:
SELECT log_admin_action('viewed', 'users', :'ben', 'ticket 7') IS NOT NULL AS logged;$$;
GRANT EXECUTE ON FUNCTION log_admin_action(text, text, uuid, text, jsonb) TO service_role;

CREATE OR REPLACE FUNCTION log_admin_change() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    before  CONSTANT jsonb := CASE WHEN TG_OP <> 'INSERT' THEN pg_catalog.to_jsonb(OLD) ELSE '{}' END;
    after   CONSTANT jsonb := CASE WHEN TG_OP <> 'DELETE' THEN pg_catalog.to_jsonb(NEW) ELSE '{}' END;
    row_now CONSTANT jsonb := CASE WHEN TG_OP = 'DELETE' THEN before ELSE after END;
    admin   CONSTANT uuid := @schema@.current_admin_id();
    subject CONSTANT uuid := coalesce(row_now ->> 'user_id', row_now ->> 'initiator_user_id', row_now ->> 'reported_user_id',
                                      before ->> 'user_id', CASE TG_TABLE_NAME WHEN 'users' THEN row_now ->> 'id' END);
    is_erased boolean;
    is_job    boolean;
    changes   jsonb;
BEGIN
    -- 'by_admin': a table that users and jobs change too is logged where an admin does it.
    IF TG_ARGV[0] = 'by_admin' AND admin IS NULL THEN
        RETURN NULL;
    END IF;
    -- An entry must not preserve the text that an erasure or a retention policy removes. Retention runs as the owner.
    is_erased := subject IS NOT NULL AND NOT EXISTS (SELECT FROM @schema@.users u WHERE u.id = subject AND u.state <> 'deleted');
    is_job := admin IS NULL AND TG_TABLE_NAME LIKE ANY ('{safety%, user_strikes}')
              AND pg_has_role(coalesce(nullif(current_setting('role'), 'none'), session_user), current_user, 'USAGE');
    SELECT jsonb_object_agg(key, jsonb_build_object(
               'from', CASE WHEN before ->> key IS NULL OR is_plain OR NOT (is_secret OR is_job) THEN before -> key ELSE '"[not logged]"' END,
               'to', CASE WHEN after ->> key IS NULL OR is_plain OR NOT is_secret THEN after -> key ELSE '"[not logged]"' END))
    INTO changes
    FROM jsonb_object_keys(before || after) key, LATERAL (
        SELECT key ~ '^(id|state|status|points|severity|window_start|window_end|applied_by_admin|.*user_id|.*_at)$',
               -- The text of an incident or a report may name its reporter, whose erasure does not reach this entry.
               is_erased OR (TG_TABLE_NAME, key) = ('safety_incidents', 'details')) AS kind (is_plain, is_secret)
    -- The hash of a phone number may belong to a person who is no user, and could then never be erased.
    WHERE key NOT IN ('updated_at', 'reporter_phone_hash') AND before -> key IS DISTINCT FROM after -> key
      AND (TG_TABLE_NAME, key) <> ('safety_reports', 'details');
    IF changes IS NOT NULL THEN
        PERFORM @schema@.log_admin_action(lower(TG_OP), TG_TABLE_NAME, (row_now ->> 'id')::uuid,
            CASE WHEN is_erased THEN NULL WHEN is_job THEN changes #>> '{reason,to}' ELSE row_now ->> 'reason' END,
            jsonb_build_object('user_id', coalesce(row_now -> 'user_id', row_now -> 'initiator_user_id'), 'changes', changes));
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION log_admin_change() IS
    'Trigger with argument always or by_admin: writes what changed, with old and new values, to admin_audit_log. It omits reporter_phone_hash, the details of reports and incidents, the texts of an erased user, and the texts that the owner removes from safety records.';
CREATE OR REPLACE TRIGGER admin_users_log_admin_change
    AFTER INSERT OR UPDATE OR DELETE ON admin_users
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('always');
CREATE OR REPLACE TRIGGER regions_log_admin_change AFTER INSERT OR UPDATE OR DELETE ON regions
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('always');
CREATE OR REPLACE TRIGGER safety_holds_log_admin_change
    AFTER INSERT OR UPDATE OR DELETE ON safety_holds
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('always');
CREATE OR REPLACE TRIGGER safety_incidents_log_admin_change
    AFTER INSERT OR UPDATE OR DELETE ON safety_incidents
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('always');
CREATE OR REPLACE TRIGGER user_strikes_log_admin_change
    AFTER INSERT OR UPDATE OR DELETE ON user_strikes
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('always');
CREATE OR REPLACE TRIGGER safety_reports_log_admin_change AFTER UPDATE OR DELETE ON safety_reports
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('always');
CREATE OR REPLACE TRIGGER users_log_admin_change AFTER INSERT OR UPDATE OR DELETE ON users
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('by_admin');
CREATE OR REPLACE TRIGGER profiles_log_admin_change AFTER INSERT OR UPDATE OR DELETE ON profiles
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('by_admin');
CREATE OR REPLACE TRIGGER region_memberships_log_admin_change
    AFTER INSERT OR UPDATE OR DELETE ON region_memberships
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('by_admin');
CREATE OR REPLACE TRIGGER linkups_log_admin_change AFTER INSERT OR UPDATE OR DELETE ON linkups
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('by_admin');
CREATE OR REPLACE TRIGGER auth_user_map_log_admin_change
    AFTER INSERT OR UPDATE OR DELETE ON auth_user_map
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('by_admin');
CREATE OR REPLACE TRIGGER user_blocks_log_admin_change
    AFTER INSERT OR UPDATE OR DELETE ON user_blocks
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('by_admin');
CREATE OR REPLACE TRIGGER stripe_customers_log_admin_change
    AFTER INSERT OR UPDATE OR DELETE ON stripe_customers
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('by_admin');
CREATE OR REPLACE TRIGGER additional_stripe_customers_log_admin_change
    AFTER INSERT OR UPDATE OR DELETE ON additional_stripe_customers
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('by_admin');
CREATE OR REPLACE TRIGGER linkup_participants_log_admin_change
    AFTER INSERT OR UPDATE OR DELETE ON linkup_participants
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('by_admin');
CREATE OR REPLACE TRIGGER subscriptions_log_admin_change
    AFTER INSERT OR UPDATE OR DELETE ON subscriptions
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('by_admin');
CREATE OR REPLACE TRIGGER entitlements_log_admin_change
    AFTER INSERT OR UPDATE OR DELETE ON entitlements
    FOR EACH ROW EXECUTE FUNCTION log_admin_change('by_admin');

CREATE OR REPLACE FUNCTION record_backfill(
    name text, chunk int, resume_token text, rows bigint, finished boolean DEFAULT false)
RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF num_nulls(name, chunk, rows) > 0 OR (resume_token IS NULL AND NOT finished) THEN
        RAISE EXCEPTION 'a chunk of a backfill has a name, a number, a count of rows and, unless it is the last, a resume token'
            USING ERRCODE = 'null_value_not_allowed', HINT = 'Give them all.';
    END IF;
    INSERT INTO @schema@.admin_audit_log (admin_user_id, action, target_type, payload)
    VALUES (@schema@.current_admin_id(), 'backfill', 'backfill', pg_catalog.jsonb_build_object(
        'name', name, 'chunk', chunk, 'resume_token', resume_token, 'rows', rows, 'finished', finished))
    ON CONFLICT ((payload ->> 'name'), (payload ->> 'chunk')) WHERE action = 'backfill' DO NOTHING;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION record_backfill(text, int, text, bigint, boolean) IS
$$Records a chunk of a backfill in `admin_audit_log`.

Call it in the transaction that processed the chunk.
Arguments:
- name: The name of the backfill.
- chunk: The number of the chunk, from 1.
- resume_token: The position at which the next chunk begins.
- rows: The number of rows that the chunk changed.
- finished: True for the last chunk.
Returns: False if another worker has recorded the chunk. Roll back in that case.
Errors:
- 22004: The name, the chunk or the rows are NULL, or an unfinished backfill has no resume token.
Example:
-- As the service:
SELECT record_backfill('normalize_phones', 1, '0199a7c2', 5000);$$;
CREATE OR REPLACE FUNCTION backfill_progress(name text)
RETURNS TABLE (chunks bigint, rows bigint, resume_token text, finished boolean,
               recorded_at timestamptz)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT pg_catalog.count(*), pg_catalog.sum((l.payload ->> 'rows')::bigint)::bigint,
           (pg_catalog.array_agg(l.payload ->> 'resume_token' ORDER BY (l.payload ->> 'chunk')::int DESC))[1],
           pg_catalog.bool_or((l.payload ->> 'finished')::boolean), pg_catalog.max(l.created_at)
    FROM @schema@.admin_audit_log l
    WHERE l.action = 'backfill' AND l.payload ->> 'name' = backfill_progress.name
    HAVING pg_catalog.count(*) > 0
$$;
COMMENT ON FUNCTION backfill_progress(text) IS
$$Returns the progress of a backfill and the token to resume it, or no row if it has not begun.
Arguments:
- name: The name of the backfill.
Errors: None.
Example:
-- As the service:
SELECT record_backfill('normalize_phones', 1, '0199a7c2', 5000);
SELECT chunks, rows, resume_token, finished FROM backfill_progress('normalize_phones');$$;
GRANT EXECUTE ON FUNCTION record_backfill(text, int, text, bigint, boolean), backfill_progress(text)
    TO service_role;
