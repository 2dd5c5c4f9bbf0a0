-- Inviting people: the filters that a person must pass, and the checks of who may invite.

CREATE OR REPLACE FUNCTION invite_filters(user_id uuid, region_id uuid, present_ids uuid[])
RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    objections CONSTANT text[] := @private@.objections('join', user_id, present_ids);
BEGIN
    RETURN (
        SELECT pg_catalog.jsonb_build_object(
            'passed', coalesce(pg_catalog.jsonb_agg(f.name ORDER BY f.place) FILTER (WHERE f.passed), '[]'),
            'failed', coalesce(pg_catalog.jsonb_agg(f.name ORDER BY f.place) FILTER (WHERE NOT f.passed), '[]'))
        FROM (VALUES
            (1, 'active', 'active' <> ALL (objections)),
            (2, 'region', EXISTS (
                SELECT FROM @schema@.region_memberships m
                WHERE m.user_id = invite_filters.user_id AND m.region_id = invite_filters.region_id
                  AND m.status = 'active' AND m.released_at IS NULL)),
            (3, 'entitled', EXISTS (
                SELECT FROM @schema@.entitlements e
                WHERE e.user_id = invite_filters.user_id AND e.eligible_to_participate
                  AND e.effective_at <= now() AND (e.expires_at IS NULL OR e.expires_at > now()))),
            (4, 'not_on_hold', 'not_on_hold' <> ALL (objections)),
            (5, 'not_blocked', 'not_blocked' <> ALL (objections))
        ) AS f (place, name, passed));
END;
$$;
COMMENT ON FUNCTION invite_filters(uuid, uuid, uuid[]) IS
$$Returns the filters that a user passes and fails for a LinkUp.
Arguments:
- user_id: The user, by the id in `users`.
- region_id: The region of the LinkUp.
- present_ids: The users who already take part, as `present_user_ids` returns them.
Returns: An object with the lists `passed` and `failed`. The filters are `active`, `region`, `entitled`, `not_on_hold` and `not_blocked`.
A minor, or a user without `age_consent`, `terms_consent` or `privacy_consent`, fails `active`.
Errors: None.
Example:
-- As the service:
SELECT invite_filters(:'cleo', :'region', present_user_ids(:'walk'));$$;
GRANT EXECUTE ON FUNCTION invite_filters(uuid, uuid, uuid[]) TO service_role;

CREATE OR REPLACE FUNCTION present_user_ids(linkup_id uuid) RETURNS uuid[]
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    result uuid[];
BEGIN
    -- There are participants from the lock on.
    SELECT ARRAY(
        SELECT l.initiator_user_id FROM @schema@.linkups l
        WHERE l.id = present_user_ids.linkup_id AND l.locked_at IS NULL
        UNION SELECT i.invited_user_id FROM @schema@.linkup_invites i JOIN @schema@.linkups l ON l.id = i.linkup_id
              WHERE i.linkup_id = present_user_ids.linkup_id AND i.state = 'accepted' AND l.locked_at IS NULL
        UNION SELECT p.user_id FROM @schema@.linkup_participants p
              WHERE p.linkup_id = present_user_ids.linkup_id AND p.status <> 'canceled') INTO result;
    RETURN result;
END;
$$;
COMMENT ON FUNCTION present_user_ids(uuid) IS
$$Returns the users who come to a LinkUp.

Before the lock, these are the initiator and the users who accepted. After the lock, they are the participants.
Arguments:
- linkup_id: The LinkUp.
Errors: None.
Example:
-- As the service:
SELECT first_name FROM users WHERE id = ANY (present_user_ids(:'walk')) ORDER BY 1;$$;
GRANT EXECUTE ON FUNCTION present_user_ids(uuid) TO service_role;

CREATE OR REPLACE FUNCTION require_initiator(user_id uuid, region_id uuid) RETURNS void
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    failed CONSTANT jsonb := @schema@.invite_filters(user_id, region_id, '{}') -> 'failed'
        || CASE WHEN EXISTS (SELECT FROM @schema@.entitlements e
                             WHERE e.user_id = require_initiator.user_id AND e.eligible_to_initiate)
                THEN '[]' ELSE '["entitled_to_initiate"]'::jsonb END;
BEGIN
    IF failed <> '[]' THEN
        RAISE EXCEPTION 'user % may not initiate a LinkUp in region %', user_id, region_id
            USING ERRCODE = 'insufficient_privilege',
                  HINT = pg_catalog.format('Failed: %s.', (
                      SELECT pg_catalog.string_agg(f.name, ', ') FROM pg_catalog.jsonb_array_elements_text(failed) f (name)));
    END IF;
END;
$$;
COMMENT ON FUNCTION require_initiator(uuid, uuid) IS
    'Raises 42501 unless the user is active, in the region, entitled to initiate and not on hold. Stable.';

CREATE OR REPLACE FUNCTION admit_linkup() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    existing @schema@.linkups;
    fewest   integer;
    most     integer;
BEGIN
    -- A row whose key is taken is never inserted. The row lock keeps the key taken.
    SELECT l.* INTO existing FROM @schema@.linkups l
    WHERE l.id = NEW.id OR l.linkup_create_key = NEW.linkup_create_key FOR KEY SHARE;
    IF FOUND THEN
        -- protect_columns has reset locked_at, and the row that an upsert proposes must pass the CHECKs.
        NEW.locked_at := coalesce(NEW.locked_at, existing.locked_at);
    ELSE
        -- Waits for a concurrent deletion of the user: see lock_for_deletion.
        PERFORM FROM @schema@.users u WHERE u.id = NEW.initiator_user_id FOR KEY SHARE;
        PERFORM @schema@.require_initiator(NEW.initiator_user_id, NEW.region_id);
        -- linkups_check_brief, which fires next, refuses a malformed brief.
        IF NEW.brief ? 'group_size' AND @schema@.valid_brief(NEW.brief) THEN
            fewest := NEW.brief #>> '{group_size,min}';
            most := NEW.brief #>> '{group_size,max}';
            NEW.min_size := greatest(NEW.min_size, fewest);
            -- 6 is the column's default, which a trigger cannot tell from a given 6.
            NEW.max_size := CASE NEW.max_size WHEN 6 THEN coalesce(most, greatest(fewest, 6)) ELSE least(NEW.max_size, most) END;
        END IF;
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION admit_linkup() IS
    'Trigger: refuses a new LinkUp of a user who may not initiate one (42501), and applies the group_size of its brief to min_size and max_size.';
CREATE OR REPLACE TRIGGER linkups_admit BEFORE INSERT ON linkups
    FOR EACH ROW EXECUTE FUNCTION admit_linkup();

CREATE OR REPLACE FUNCTION admitted_invite(linkup linkups, invite linkup_invites)
RETURNS linkup_invites
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    filters jsonb;
BEGIN
    -- Updates the row instead of only locking it. So a transaction with an older snapshot that locks the LinkUp fails
    -- with 40001.
    UPDATE @schema@.linkups l SET lock_version = l.lock_version WHERE l.id = linkup.id;
    IF NOT @schema@.takes_answers(linkup) AND linkup.state <> 'draft' THEN
        RAISE EXCEPTION 'LinkUp % is %', linkup.id, CASE linkup.state WHEN 'broadcasting' THEN 'over' ELSE linkup.state::text END
            USING ERRCODE = 'check_violation', HINT = 'Invite people before it takes place.';
    ELSIF invite.invited_user_id = linkup.initiator_user_id THEN
        RAISE EXCEPTION 'user % initiated LinkUp %', invite.invited_user_id, linkup.id
            USING ERRCODE = 'check_violation', HINT = 'The initiator is in without an invite.';
    END IF;
    IF linkup.state = 'locked' THEN
        -- The waitlist comes first.
        PERFORM @schema@.fill_places(linkup.id);
        IF @schema@.free_places(linkup) < 1 THEN
            RAISE EXCEPTION 'LinkUp % has no free place', linkup.id
                USING ERRCODE = 'check_violation', HINT = 'Invite a replacement when a participant leaves and the waitlist is empty.';
        END IF;
    END IF;
    -- Waits for a concurrent deletion of the user: see lock_for_deletion.
    PERFORM FROM @schema@.users u WHERE u.id = invite.invited_user_id FOR KEY SHARE;
    filters := @schema@.invite_filters(invite.invited_user_id, linkup.region_id, @schema@.present_user_ids(linkup.id));
    invite.explainability := invite.explainability || pg_catalog.jsonb_build_object('filters', filters);
    invite.sent_at := NULL;
    IF filters -> 'failed' <> '[]' THEN
        invite.state := 'closed';
        invite.closed_at := now();
    ELSIF linkup.state = 'broadcasting' THEN
        invite.sent_at := now();
        invite.expires_at := coalesce(invite.expires_at, nullif(linkup.acceptance_window_ends_at, 'infinity'));
    ELSIF linkup.state = 'locked' THEN
        invite.sent_at := now();
        invite.expires_at := coalesce(invite.expires_at, @schema@.offer_ends_at(linkup));
    END IF;
    RETURN invite;
END;
$$;
COMMENT ON FUNCTION admitted_invite(linkups, linkup_invites) IS
    'Returns an invite as it is to be stored. One that fails a filter is closed and unsent, with the filter''s name in explainability. Volatile. For callers that hold the row lock of the LinkUp. Errors: 23514 the initiator, no free place after the lock, or the LinkUp takes no invites any more.';

CREATE OR REPLACE FUNCTION admit_invite() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    linkup @schema@.linkups;
BEGIN
    SELECT l.* INTO linkup FROM @schema@.linkups l WHERE l.id = NEW.linkup_id FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        RETURN NEW; -- the foreign key says so
    END IF;
    -- A row whose key is taken is never inserted: see admit_linkup.
    PERFORM FROM @schema@.linkup_invites i
    WHERE i.id = NEW.id OR i.idempotency_key = NEW.idempotency_key
       OR (i.linkup_id = NEW.linkup_id AND i.invited_user_id = NEW.invited_user_id) FOR KEY SHARE;
    IF FOUND THEN
        RETURN NEW;
    END IF;
    RETURN @schema@.admitted_invite(linkup, NEW);
END;
$$;
COMMENT ON FUNCTION admit_invite() IS
    'Trigger: passes a new invite through admitted_invite (23514).';
CREATE OR REPLACE TRIGGER linkup_invites_admit BEFORE INSERT ON linkup_invites
    FOR EACH ROW EXECUTE FUNCTION admit_invite();

CREATE OR REPLACE FUNCTION renew_invite(
    linkup_id uuid, user_id uuid, idempotency_key text, offered_options jsonb, explainability jsonb,
    expires_at timestamptz)
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    linkup @schema@.linkups;
    invite @schema@.linkup_invites;
BEGIN
    SELECT l.* INTO linkup FROM @schema@.linkups l WHERE l.id = renew_invite.linkup_id FOR NO KEY UPDATE;
    -- The initiator finds unanswered and closed invites treated alike, since a difference would reveal a block.
    SELECT i.* INTO invite FROM @schema@.linkup_invites i
    WHERE i.linkup_id = linkup.id AND i.invited_user_id = renew_invite.user_id
      AND (i.state IN ('pending', 'closed', 'expired') AND i.responded_at IS NULL
           AND (linkup.state = 'locked' OR NOT @schema@.is_service())
           OR i.state = 'closed' AND EXISTS (SELECT FROM @schema@.linkup_invite_explanations e
                                             WHERE e.invite_id = i.id AND e.explainability #> '{filters,failed}' <> '[]'))
      AND i.idempotency_key <> renew_invite.idempotency_key FOR UPDATE;
    IF NOT FOUND THEN
        RETURN;
    END IF;
    invite.state := 'pending';
    invite.closed_at := NULL;
    invite.expires_at := renew_invite.expires_at;
    invite.explainability := renew_invite.explainability;
    invite := @schema@.admitted_invite(linkup, invite);
    UPDATE @schema@.linkup_invites i
    SET state = CASE WHEN i.state = 'expired' AND invite.state = 'closed' THEN i.state ELSE invite.state END,
        idempotency_key = renew_invite.idempotency_key, offered_options = renew_invite.offered_options,
        sent_at = invite.sent_at, expires_at = invite.expires_at, closed_at = invite.closed_at,
        responded_at = NULL, response_message_sid = NULL, selected_option = NULL, waitlisted_at = NULL, offered_at = NULL,
        explainability = invite.explainability
    WHERE i.id = invite.id;
END;
$$;
COMMENT ON FUNCTION renew_invite(uuid, uuid, text, jsonb, jsonb, timestamptz) IS
    'Sends an invite again that a filter closed or that is unanswered, under a new key and by the rules for a new invite. Does nothing without such an invite. Volatile. For invite_user.';

CREATE OR REPLACE FUNCTION invite_user(
    linkup_id uuid, user_id uuid, idempotency_key text,
    offered_options jsonb DEFAULT NULL, explainability jsonb DEFAULT '{}',
    expires_at timestamptz DEFAULT NULL)
RETURNS linkup_invites
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    serves CONSTANT boolean := @schema@.is_service();
    invite @schema@.linkup_invites;
BEGIN
    IF NOT serves AND NOT EXISTS (
        SELECT FROM @schema@.linkups l
        WHERE l.id = invite_user.linkup_id AND l.initiator_user_id = @schema@.current_user_id()) THEN
        RAISE EXCEPTION 'LinkUp % is not yours', linkup_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Act as its initiator, or as service_role.';
    END IF;
    -- The error of a constraint would show the whole row, and in it the filters that the user fails.
    IF invite_user.user_id IS NULL OR invite_user.idempotency_key IS NULL
       OR pg_catalog.jsonb_typeof(invite_user.explainability) IS DISTINCT FROM 'object' THEN
        RAISE EXCEPTION 'an invite needs a user, an idempotency_key and explainability as a JSON object'
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Leave explainability out if there is nothing to explain.';
    END IF;
    SELECT i.* INTO invite FROM @schema@.linkup_invites i WHERE i.idempotency_key = invite_user.idempotency_key;
    IF NOT FOUND THEN
        -- A renewed invite takes the key, and the INSERT then does nothing.
        PERFORM @schema@.renew_invite(invite_user.linkup_id, invite_user.user_id, invite_user.idempotency_key,
                                      invite_user.offered_options, invite_user.explainability, invite_user.expires_at);
        INSERT INTO @schema@.linkup_invites AS i
            (linkup_id, invited_user_id, idempotency_key, offered_options, explainability, expires_at)
        VALUES (invite_user.linkup_id, invite_user.user_id, invite_user.idempotency_key,
                invite_user.offered_options, invite_user.explainability, invite_user.expires_at)
        ON CONFLICT (idempotency_key) DO NOTHING;
        SELECT i.* INTO invite FROM @schema@.linkup_invites i WHERE i.idempotency_key = invite_user.idempotency_key;
    END IF;
    IF (invite.linkup_id, invite.invited_user_id) <> (invite_user.linkup_id, invite_user.user_id) THEN
        RAISE EXCEPTION 'invite % exists for another person or LinkUp', invite_user.idempotency_key
            USING ERRCODE = 'unique_violation', HINT = 'Give each invite its own idempotency_key.';
    ELSIF serves THEN
        SELECT e.explainability INTO invite.explainability
        FROM @schema@.linkup_invite_explanations e WHERE e.invite_id = invite.id;
        RETURN invite;
    END IF;
    -- The state of an invite that a filter closed would reveal a block.
    RETURN pg_catalog.jsonb_populate_record(NULL::@schema@.linkup_invites, pg_catalog.jsonb_build_object(
        'id', invite.id, 'linkup_id', invite.linkup_id, 'invited_user_id', invite.invited_user_id, 'state', 'pending',
        'offered_options', invite.offered_options, 'idempotency_key', invite.idempotency_key, 'created_at', invite.created_at));
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION invite_user(uuid, uuid, text, jsonb, jsonb, timestamptz) IS
$$Invites a user to a LinkUp, and returns the invite.

The invite is sent at once if the LinkUp is broadcasting or locked, and otherwise by `broadcast`. After the lock, an invite needs a free
place and an empty waitlist, and a new key sends an unanswered invite again. At any time, a new key renews an invite that a filter closed.
Arguments:
- linkup_id: The LinkUp.
- user_id: The user, by the id in `users`.
- idempotency_key: A key of your choice. A retry with the same key returns the same row.
- offered_options: The choices that the invite offers, as JSON of your own design.
- explainability: A JSON object with your reasons for the invite, which only the service reads.
- expires_at: The time at which the invite expires. NULL means the end of the acceptance window, if the LinkUp is not yet locked.
Returns: The invite. If a filter failed, the service reads the state `closed` and `explainability.filters.failed`. The initiator always
reads `pending`.
Errors:
- 22023: The user or the key is NULL, or `explainability` is not an object.
- 23503: The LinkUp or the user does not exist.
- 23505: The user is already invited, or the key belongs to another invite.
- 23514: The LinkUp has no free place or is over, or the user is its initiator.
- 40001: The LinkUp has changed, under REPEATABLE READ or SERIALIZABLE.
- 42501: The caller is neither the initiator nor the service.
Example:
-- As Ada:
SELECT state FROM invite_user(:'dinner', :'cleo', 'dinner:cleo');$$;
GRANT EXECUTE ON FUNCTION invite_user(uuid, uuid, text, jsonb, jsonb, timestamptz)
    TO authenticated, service_role;
