-- Erases a deleted user from the audit logs: from the module's own, and from those in which the
-- application audits the module's tables.

-- erase_user overwrites the row of users instead of deleting it, so a log takes that for an ordinary
-- UPDATE, and stores the old name. It calls this first, because it also deletes rows.
CREATE OR REPLACE FUNCTION @private@.audited_rows(person uuid) RETURNS jsonb
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    audited record;
    keys    jsonb;
    tables  jsonb := '[]';
BEGIN
    FOR audited IN
        SELECT t.tgrelid::regclass AS relation, own.expression,
               convert_from(substr(t.tgargs, 1, length(t.tgargs) - 1), getdatabaseencoding())::jsonb AS recording
        FROM (VALUES ('users', 't.id'), ('profiles', 't.user_id'), ('profile_events', 't.user_id'), ('otp_sessions', 't.user_id'),
                     ('magic_links', 't.user_id'), ('conversation_sessions', 't.user_id'), ('sms_messages', 't.user_id'),
                     ('sms_outbound_jobs', 't.user_id'), ('message_events', 't.user_id'), ('domain_events', 't.entity_id'),
                     ('linkups', 't.initiator_user_id'), ('linkup_invites', 't.invited_user_id'), ('linkup_outcomes', 't.user_id'),
                     ('contact_exchange_choices', 't.chooser_user_id'), ('user_blocks', 't.blocker_user_id'),
                     ('safety_reports', 't.reporter_user_id'), ('safety_incidents', 't.reporter_user_id'),
                     ('stripe_events', $of$@private@.user_of_row('stripe_events', '', to_jsonb(t.*))$of$)) AS own (name, expression)
        JOIN pg_trigger t ON t.tgrelid = to_regclass($name$@schema@.$name$ || own.name) AND t.tgname = 'audit_record_update'
    LOOP
        EXECUTE format('SELECT jsonb_agg(t.id) FROM %s t WHERE %s = $1', audited.relation, audited.expression) INTO keys USING person;
        tables := tables || jsonb_build_object('relation', audited.relation, 'keys', keys,
            'log', format('%I.%I', audited.recording ->> 'schema', audited.recording ->> 'log'));
    END LOOP;
    RETURN tables;
END;
$$;
COMMENT ON FUNCTION @private@.audited_rows(uuid) IS
    'Internal. Returns each audited table in which an erasure overwrites or deletes rows, with its log and the keys of the user''s rows. Volatile.';

CREATE OR REPLACE FUNCTION @private@.erase_logged_rows(tables jsonb) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    audited record;
BEGIN
    FOR audited IN SELECT t.* FROM jsonb_to_recordset(tables) AS t (relation regclass, log text, keys text[]) LOOP
        BEGIN
            PERFORM community_core.erase_audit_record(audited.relation, k.key) FROM unnest(audited.keys) AS k (key);
        EXCEPTION
            -- A legal hold refuses the call. maintain() erases the queued entries once the hold is lifted.
            WHEN object_not_in_prerequisite_state THEN
                INSERT INTO community_state.postponed_erasure AS p (log, subject, entries)
                SELECT audited.log::regclass, 'record:' || k.key, array_agg(h.entry::text)
                FROM unnest(audited.keys) AS k (key), community_core.audit_history(audited.relation, k.key) h GROUP BY k.key
                ON CONFLICT ON CONSTRAINT postponed_erasure_pkey DO UPDATE SET entries = p.entries || excluded.entries;
            -- The application has chosen a log that cannot be erased, or one of another role.
            WHEN invalid_parameter_value OR insufficient_privilege THEN
                NULL;
        END;
    END LOOP;
END;
$$;
COMMENT ON FUNCTION @private@.erase_logged_rows(jsonb) IS
    'Internal. Erases the logged values of the rows that audited_rows has returned, at once or after a legal hold. Volatile.';

-- This is a trigger, because a legal hold defers an erasure in a trigger, but refuses a direct call.
-- Its name sorts after those of the triggers that write to admin_audit_log.
CREATE OR REPLACE FUNCTION @private@.erase_from_logs() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM community_core.erase_audit_subject(NEW.id);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.erase_from_logs() IS
    'Trigger: erases a deleted user from the audit logs, at once or after a legal hold.';
CREATE OR REPLACE TRIGGER users_remove_from_logs AFTER UPDATE OF phone_e164 ON users
    FOR EACH ROW WHEN (NEW.phone_e164 = 'deleted:' || NEW.id AND OLD.phone_e164 <> NEW.phone_e164)
    EXECUTE FUNCTION @private@.erase_from_logs();
