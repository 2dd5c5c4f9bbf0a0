-- The retention of message bodies, and the erasure of people who leave.

-- Retention policies. An existing policy keeps the values that the database's owner gave it.
SELECT community_core.create_retention_policy('sms_messages', 'created_at', '90 days', 'null',
    '["body_ciphertext", "body_iv", "body_tag"]')
WHERE NOT community_core.has_retention_policy('sms_messages', 'null_created_at');
SELECT community_core.create_retention_policy('sms_outbound_jobs', 'created_at', '90 days', 'null',
    '["body_ciphertext", "body_iv", "body_tag"]', condition => 'status <> ''pending''')
WHERE NOT community_core.has_retention_policy('sms_outbound_jobs', 'null_created_at');
SELECT community_core.create_retention_policy('otp_sessions', 'expires_at', '30 days', 'delete')
WHERE NOT community_core.has_retention_policy('otp_sessions', 'delete_expires_at');
SELECT community_core.create_retention_policy('magic_links', 'expires_at', '30 days', 'delete')
WHERE NOT community_core.has_retention_policy('magic_links', 'delete_expires_at');

-- Incidents, reports and strikes against an erased user are deleted when they are 12 months old.
-- The conditions check the state, because a user who only has deleted_at is not erased.
CREATE INDEX users_deleted_idx ON users (id) WHERE deleted_at IS NOT NULL;
CREATE INDEX safety_incidents_created_at_idx ON safety_incidents (created_at);
SELECT community_core.create_retention_policy('safety_incidents', 'created_at', '12 months',
    'delete',
    condition => 'user_id IN (SELECT u.id FROM @schema@.users u WHERE u.deleted_at IS NOT NULL AND u.state::text = ''deleted'')')
WHERE NOT community_core.has_retention_policy('safety_incidents', 'delete_created_at');
CREATE INDEX safety_reports_created_at_idx ON safety_reports (created_at);
SELECT community_core.create_retention_policy('safety_reports', 'created_at', '12 months', 'delete',
    condition => 'reported_user_id IN (SELECT u.id FROM @schema@.users u WHERE u.deleted_at IS NOT NULL AND u.state::text = ''deleted'')')
WHERE NOT community_core.has_retention_policy('safety_reports', 'delete_created_at');
CREATE INDEX user_strikes_created_at_idx ON user_strikes (created_at);
SELECT community_core.create_retention_policy('user_strikes', 'created_at', '12 months', 'delete',
    condition => 'user_id IN (SELECT u.id FROM @schema@.users u WHERE u.deleted_at IS NOT NULL AND u.state::text = ''deleted'')')
WHERE NOT community_core.has_retention_policy('user_strikes', 'delete_created_at');

-- erase_user retains the phone hash of a user with a safety record. This policy removes it 12
-- months after the deletion.
CREATE INDEX users_deleted_at_idx ON users (deleted_at)
    WHERE deleted_at IS NOT NULL
      AND phone_hash <> encode(sha256(('deleted:' || id::text)::bytea), 'hex');
SELECT community_core.create_retention_policy('users', 'deleted_at', '12 months', 'anonymize',
    '{"phone_hash": "encode(sha256((''deleted:'' || id::text)::bytea), ''hex'')"}',
    condition => $$phone_hash <> encode(sha256(('deleted:' || id::text)::bytea), 'hex') AND state::text = 'deleted'$$)
WHERE NOT community_core.has_retention_policy('users', 'anonymize_deleted_at');

CREATE OR REPLACE FUNCTION forget_phone_hash() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.safety_reports r SET reporter_phone_hash = NULL
    WHERE r.reporter_phone_hash IS NOT NULL AND (r.reporter_user_id = OLD.id OR r.reporter_phone_hash = OLD.phone_hash);
    UPDATE @schema@.safety_incidents i SET reporter_phone_hash = NULL
    WHERE i.reporter_phone_hash IS NOT NULL AND (i.reporter_user_id = OLD.id OR i.reporter_phone_hash = OLD.phone_hash);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION forget_phone_hash() IS
    'Trigger: removes a deleted user''s phone hash from reports and incidents when it leaves users.';
CREATE OR REPLACE TRIGGER users_forget_phone_hash AFTER UPDATE OF phone_hash ON users
    FOR EACH ROW WHEN (NEW.state = 'deleted' AND NEW.phone_hash <> OLD.phone_hash)
    EXECUTE FUNCTION forget_phone_hash();

CREATE OR REPLACE FUNCTION @private@.lock_for_deletion(user_id uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    linkup uuid;
BEGIN
    -- All functions lock LinkUps before users. With one query for all ids, a planner that has no
    -- statistics would read every open LinkUp.
    FOR linkup IN
        SELECT own.id FROM @schema@.linkups own WHERE own.initiator_user_id = lock_for_deletion.user_id
        UNION SELECT i.linkup_id FROM @schema@.linkup_invites i WHERE i.invited_user_id = lock_for_deletion.user_id
        UNION SELECT p.linkup_id FROM @schema@.linkup_participants p WHERE p.user_id = lock_for_deletion.user_id
        ORDER BY 1
    LOOP
        PERFORM FROM @schema@.linkups l WHERE l.id = linkup AND l.state IN ('draft', 'broadcasting', 'locked') FOR NO KEY UPDATE;
    END LOOP;
    -- A new invite, LinkUp or participant locks its user FOR KEY SHARE, which conflicts only with this mode.
    PERFORM FROM @schema@.users u WHERE u.id = lock_for_deletion.user_id FOR UPDATE;
END;
$$;
COMMENT ON FUNCTION @private@.lock_for_deletion(uuid) IS
    'Internal. Locks a user and the user''s open LinkUps, so that invites and answers run wholly before or after a deletion. Volatile.';

CREATE OR REPLACE FUNCTION erase_user(user_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    person @schema@.users;
    gone   CONSTANT text := 'deleted:' || erase_user.user_id;
    open_linkup uuid;
    known_hash  text;
    audited     jsonb;
BEGIN
    PERFORM @private@.lock_for_deletion(erase_user.user_id);
    SELECT u.* INTO person FROM @schema@.users u WHERE u.id = erase_user.user_id;
    IF NOT FOUND OR person.phone_e164 = gone THEN
        RETURN false;
    END IF;
    -- Keep what safety and accounting need: strikes, holds, incidents, reports and billing. Keep the hash of the phone
    -- number of people who are suspended, struck, held or under investigation, so that they cannot return as new users.
    IF person.state IN ('suspended', 'deleted') AND person.suspended_at IS NOT NULL
       OR EXISTS (SELECT FROM @schema@.safety_reports r WHERE r.reported_user_id = person.id AND r.status <> 'resolved')
       OR EXISTS (SELECT FROM @schema@.user_strikes s WHERE s.user_id = person.id)
       OR EXISTS (SELECT FROM @schema@.safety_holds h WHERE h.user_id = person.id AND h.state <> 'none')
       OR EXISTS (SELECT FROM @schema@.safety_incidents i WHERE i.user_id = person.id AND i.status <> 'resolved') THEN
        known_hash := person.phone_hash;
    END IF;
    audited := @private@.audited_rows(person.id);
    -- This comes first, because log_admin_change copies no text of a deleted user. It fires erase_copies, which needs the account.
    UPDATE @schema@.users u
    SET state = 'deleted', first_name = 'Deleted', last_name = 'User', birthday = '1900-01-01', email = NULL,
        phone_e164 = gone, region_id = NULL,
        phone_hash = coalesce(known_hash,
            pg_catalog.encode(pg_catalog.sha256(pg_catalog.convert_to(gone, 'UTF8')), 'hex'))
    WHERE u.id = person.id;

    -- Other people are not left waiting.
    FOR open_linkup IN
        SELECT l.id FROM @schema@.linkups l
        WHERE l.initiator_user_id = person.id AND l.state IN ('draft', 'broadcasting', 'locked')
          AND (l.state <> 'locked' OR l.event_time IS NULL OR l.event_time > now())
        ORDER BY l.id
    LOOP
        PERFORM @schema@.cancel_without_initiator(open_linkup);
    END LOOP;
    UPDATE @schema@.linkup_invites i SET state = 'closed', closed_at = now()
    FROM @schema@.linkups l
    WHERE l.id = i.linkup_id AND i.invited_user_id = person.id
      AND (i.state = 'pending' OR (i.state = 'accepted' AND l.state = 'broadcasting'));
    UPDATE @schema@.linkup_invites i SET offered_options = NULL, selected_option = NULL
    FROM @schema@.linkups l
    WHERE l.id = i.linkup_id AND person.id IN (i.invited_user_id, l.initiator_user_id);
    -- A venue may be the initiator's home.
    UPDATE @schema@.linkups l SET venue = NULL, canceled_reason = NULL WHERE l.initiator_user_id = person.id;
    DELETE FROM @schema@.linkup_invite_explanations e USING @schema@.linkup_invites i
    WHERE i.id = e.invite_id AND i.invited_user_id = person.id;
    UPDATE @schema@.linkup_participants p SET status = 'canceled', left_at = now()
    WHERE p.user_id = person.id AND p.status = 'confirmed';
    PERFORM @schema@.fill_places(i.linkup_id) FROM @schema@.linkup_invites i
    JOIN @schema@.linkups l ON l.id = i.linkup_id AND l.state = 'broadcasting'
    WHERE i.invited_user_id = person.id;
    DELETE FROM @schema@.linkup_reminders r WHERE r.user_id = person.id;

    -- Erase data that concerns only this person.
    DELETE FROM @schema@.otp_sessions o WHERE o.user_id = person.id;
    DELETE FROM @schema@.magic_links m WHERE m.user_id = person.id;
    DELETE FROM @schema@.conversation_sessions c WHERE c.user_id = person.id;
    -- The choices first: a match that is being made is waited for, and then found.
    DELETE FROM @schema@.contact_exchange_choices c WHERE person.id IN (c.chooser_user_id, c.target_user_id);
    DELETE FROM @private@.latest_answers a WHERE person.id IN (a.chooser_user_id, a.target_user_id);
    DELETE FROM @schema@.contact_exchanges e WHERE person.id IN (e.user_a_id, e.user_b_id);
    DELETE FROM @schema@.user_blocks b WHERE person.id IN (b.blocker_user_id, b.blocked_user_id);
    UPDATE @schema@.linkup_outcomes o SET feedback = NULL WHERE o.user_id = person.id;
    UPDATE @schema@.profiles p
    SET state = 'empty', fingerprint = '{}', activity_patterns = '[]', boundaries = '{}', preferences = '{}',
        active_intent = NULL, last_interview_step = NULL
    WHERE p.user_id = person.id;
    DELETE FROM @schema@.profile_events e WHERE e.user_id = person.id;
    UPDATE @schema@.entitlements e SET eligible_to_participate = false, eligible_to_initiate = false
    WHERE e.user_id = person.id;
    UPDATE @schema@.region_memberships m SET released_at = GREATEST(now(), m.joined_at)
    WHERE m.user_id = person.id AND m.released_at IS NULL;

    DELETE FROM @schema@.auth_user_map m WHERE m.user_id = person.id;
    PERFORM @private@.erase_logged_rows(audited);
    PERFORM @schema@.log_admin_action('delete_user', 'users', person.id);
    RETURN true;
END;
$$;
COMMENT ON FUNCTION erase_user(uuid) IS
    'Soft-deletes a user and erases the personal data that need not be kept. Returns false if there is no such user. Volatile. For delete_user.';

CREATE OR REPLACE FUNCTION delete_user(user_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.require_self(user_id);
    RETURN @schema@.erase_user(user_id);
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION delete_user(uuid) IS
$$Soft-deletes a user, and returns false if there is no such user.

It erases the personal data, also from the audit logs, and cancels the user's open LinkUps. The data that safety and accounting need stays
without a name. A log under a legal hold is erased after the hold.
Arguments:
- user_id: The user, by the id in `users`.
Errors:
- 42501: The caller is neither that user nor the service.
Example:
-- As Cleo:
SELECT delete_user(:'cleo');$$;
GRANT EXECUTE ON FUNCTION delete_user(uuid) TO authenticated, service_role;

-- Messages and events outlive the row of their user, and only that row leads delete_user to them.
CREATE OR REPLACE FUNCTION @private@.require_erased() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF OLD.phone_e164 <> 'deleted:' || OLD.id THEN
        RAISE EXCEPTION 'cannot delete user %, whose personal data is not erased', OLD.id
            USING ERRCODE = 'restrict_violation', HINT = format('Call %s.delete_user(%L) first.', $name$@schema@$name$, OLD.id);
    ELSIF OLD.phone_hash <> encode(sha256(convert_to(OLD.phone_e164, 'UTF8')), 'hex') THEN
        RAISE EXCEPTION 'cannot delete user %, whose phone hash is retained for safety', OLD.id
            USING ERRCODE = 'restrict_violation',
                  HINT = 'Delete the row after the retention policy has removed the hash, by default 12 months after delete_user.';
    ELSIF EXISTS (SELECT FROM @schema@.linkups l WHERE l.initiator_user_id = OLD.id) THEN
        RAISE EXCEPTION 'cannot delete user %, who has initiated LinkUps', OLD.id
            USING ERRCODE = 'foreign_key_violation',
                  DETAIL = 'The row is anonymous. The LinkUps hold the outcomes and contacts of their other participants.',
                  HINT = format('If those may go too, first run DELETE FROM %s.linkups WHERE initiator_user_id = %L', $name$@schema@$name$, OLD.id);
    END IF;
    RETURN OLD;
END;
$$;
COMMENT ON FUNCTION @private@.require_erased() IS
    'Internal. Trigger: refuses (23001) to delete a user who is not erased, or whose phone hash is retained, and (23503) one who has initiated a LinkUp.';
CREATE OR REPLACE TRIGGER users_require_erased BEFORE DELETE ON users
    FOR EACH ROW EXECUTE FUNCTION @private@.require_erased();

CREATE OR REPLACE FUNCTION follow_soft_deletion() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.erase_user(NEW.id);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION follow_soft_deletion() IS
    'Trigger: a user whom the service marks as deleted is erased in the same transaction, as by delete_user.';
CREATE OR REPLACE TRIGGER users_follow_soft_deletion AFTER UPDATE OF state ON users
    FOR EACH ROW WHEN (NEW.state = 'deleted' AND NEW.phone_e164 <> 'deleted:' || NEW.id)
    EXECUTE FUNCTION follow_soft_deletion();

CREATE OR REPLACE FUNCTION @private@.follow_deleted_at() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @private@.lock_for_deletion(NEW.id);
    PERFORM @schema@.remove_from_linkups(NEW.id);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.follow_deleted_at() IS
    'Trigger: removes a soft-deleted user from upcoming LinkUps. After a bulk load without triggers, expire_due does that.';
CREATE OR REPLACE TRIGGER users_follow_deleted_at AFTER UPDATE OF deleted_at ON users
    FOR EACH ROW
    WHEN (OLD.deleted_at IS NULL AND NEW.deleted_at IS NOT NULL AND NEW.state <> 'deleted')
    EXECUTE FUNCTION @private@.follow_deleted_at();

CREATE OR REPLACE FUNCTION delete_user_of_account() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.erase_user(m.user_id) FROM @schema@.auth_user_map m WHERE m.auth_user_id = OLD.id;
    RETURN OLD;
END;
$$;
COMMENT ON FUNCTION delete_user_of_account() IS
    'Trigger on auth.users: with an account goes the user it signs in.';
CREATE OR REPLACE TRIGGER "@schema:raw@_delete_user_of_account"
    BEFORE DELETE ON auth.users
    FOR EACH ROW EXECUTE FUNCTION delete_user_of_account();

-- The account is read as a document, because not every auth.users has the column deleted_at.
CREATE OR REPLACE FUNCTION follow_closed_account() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    person_id CONSTANT uuid := (SELECT m.user_id FROM @schema@.auth_user_map m WHERE m.auth_user_id = NEW.id);
BEGIN
    PERFORM @private@.lock_for_deletion(person_id) WHERE person_id IS NOT NULL;
    UPDATE @schema@.users u SET deleted_at = (to_jsonb(NEW) ->> 'deleted_at')::timestamptz
    WHERE u.id = person_id AND u.state <> 'deleted'
      AND (u.deleted_at IS NULL OR u.deleted_at = (to_jsonb(OLD) ->> 'deleted_at')::timestamptz);
    IF @schema@.is_removed(person_id) THEN
        PERFORM @schema@.remove_from_linkups(person_id);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION follow_closed_account() IS
    'Trigger on auth.users: the user''s deleted_at follows that of the account, unless the service has set another. A soft-deleted user is removed from upcoming LinkUps.';
CREATE OR REPLACE TRIGGER "@schema:raw@_follow_closed_account" AFTER UPDATE ON auth.users
    FOR EACH ROW WHEN (to_jsonb(OLD) -> 'deleted_at' <> to_jsonb(NEW) -> 'deleted_at')
    EXECUTE FUNCTION follow_closed_account();
