-- Erases a deleted user from the audit logs: from the module's own, and from those in which the
-- application audits the module's tables, or has audited them.

-- erase_user overwrites the row of users instead of deleting it, so a log takes that for an ordinary
-- UPDATE, and stores the old name. It calls this first, because it also deletes rows.
CREATE OR REPLACE FUNCTION @private@.audited_rows(person uuid) RETURNS jsonb
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    audited record;
    keys    jsonb;
    tables  jsonb := '[]';
    has_address CONSTANT text :=
        $of$t.user_id = $1 OR t.user_id IS NULL AND @private@.user_of_row($2, 'user_id', to_jsonb(t.*)) = $1$of$;
BEGIN
    FOR audited IN
        SELECT t.relation, l.logs, own.*
        FROM (VALUES
            ('users', 'id', 't.id = $1'),
            ('profiles', 'id', 't.user_id = $1'),
            ('profile_events', 'id', 't.user_id = $1'),
            ('otp_sessions', 'id', 't.user_id = $1'),
            ('magic_links', 'id', 't.user_id = $1'),
            ('conversation_sessions', 'id', 't.user_id = $1'),
            ('sms_messages', 'id', has_address),
            ('sms_outbound_jobs', 'id', has_address),
            ('message_events', 'id', has_address),
            ('stripe_events', 'id',
             $of$@private@.user_of_row($2, '', to_jsonb(t.*)) = $1
                 OR t.payload #>> '{data,object,customer}' IS NULL AND $1 = ANY (@private@.users_in_event(t.payload))$of$),
            ('domain_events', 'id', $of$t.entity_id = ANY ($1 || ARRAY(
                SELECT p.id FROM @schema@.profiles p WHERE p.user_id = $1
                UNION ALL SELECT m.auth_user_id FROM @schema@.auth_user_map m WHERE m.user_id = $1))$of$),
            ('linkups', 'id', 't.initiator_user_id = $1'),
            ('linkup_invites', 'id', 't.invited_user_id = $1'),
            ('linkup_invite_explanations', 'invite_id',
             $of$t.invite_id IN (SELECT i.id FROM @schema@.linkup_invites i WHERE i.invited_user_id = $1)$of$),
            ('linkup_outcomes', 'id', 't.user_id = $1'),
            ('contact_exchange_choices', 'id', 't.chooser_user_id = $1'),
            ('user_blocks', 'id', 't.blocker_user_id = $1'),
            ('safety_reports', 'id', 't.reporter_user_id = $1'),
            ('safety_incidents', 'id', 't.reporter_user_id = $1')) AS own (name, key, condition)
        CROSS JOIN to_regclass($name$@schema@.$name$ || own.name) AS t (relation)
        JOIN LATERAL (SELECT array_agg(a.log) FROM community_core.audit_logs_of(t.relation) AS a (log)) AS l (logs) ON l.logs IS NOT NULL
    LOOP
        EXECUTE format('SELECT jsonb_agg(t.%I) FROM %s t WHERE %s', audited.key, audited.relation, audited.condition)
            INTO keys USING person, audited.name::name;
        tables := tables || (SELECT jsonb_agg(jsonb_build_object('relation', audited.relation, 'log', l.log, 'keys', keys))
                             FROM unnest(audited.logs) AS l (log));
    END LOOP;
    RETURN tables;
END;
$$;
COMMENT ON FUNCTION @private@.audited_rows(uuid) IS
    'Internal. Returns each present and former log of the tables in which an erasure overwrites or deletes rows, with the keys of the user''s rows. Volatile.';

CREATE OR REPLACE FUNCTION @private@.erase_logged_rows(tables jsonb) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    audited record;
BEGIN
    FOR audited IN SELECT t.* FROM jsonb_to_recordset(tables) AS t (relation regclass, log oid, keys text[]) LOOP
        BEGIN
            PERFORM community_core.erase_audit_record(audited.relation, k.key, audited.log) FROM unnest(audited.keys) AS k (key);
        EXCEPTION
            -- A legal hold refuses the call, even in a trigger. maintain() erases the queued entries once the hold is lifted.
            WHEN object_not_in_prerequisite_state THEN
                INSERT INTO community_state.postponed_erasure AS p (log, subject, entries)
                SELECT audited.log, 'record:' || k.key, array_agg(h.entry::text)
                FROM unnest(audited.keys) AS k (key), community_core.audit_history(audited.relation, k.key, audited.log) h
                GROUP BY k.key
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

-- This is a trigger, because a legal hold defers erase_audit_subject in a trigger, but refuses a direct call.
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
