-- Checks whether a payment may be made, which depends on the state of its payer and its target, and
-- on refunds. The triggers for new rows and the workers' queues share these checks.

CREATE OR REPLACE FUNCTION @private@.money_obstacle(payer_id uuid, kind text, target uuid)
RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    place   uuid;
    is_gone boolean;
    is_held boolean;
BEGIN
    -- Does not call money_target_space: a function that runs under two roles in one request is planned again each time.
    CASE
        WHEN kind IN ('post', 'question') THEN
            -- An author can restore a deleted post for a day. A question's bounty goes to an answer, so it needs no author.
            SELECT p.space_id, p.state = 'deleted' AND p.deleted_at <= now() - interval '1 day',
                   (p.state = 'published' OR (p.state IN ('quarantined', 'removed') AND p.hidden_until <= now())) IS NOT TRUE
                   OR (kind = 'post' AND p.author_id IS NULL) OR @private@.is_barred(p.author_id, p.space_id)
            INTO place, is_gone, is_held FROM @schema@.posts p WHERE p.id = target;
        WHEN kind = 'event' THEN
            SELECT e.space_id, e.status = 'cancelled' INTO place, is_gone FROM @schema@.events e WHERE e.id = target;
        WHEN kind = 'workshop' THEN
            SELECT w.space_id, w.status = 'cancelled' INTO place, is_gone FROM @schema@.workshops w WHERE w.id = target;
        WHEN kind = 'profile' THEN
            SELECT @private@.is_barred(p.id, NULL) INTO is_held FROM @schema@.profiles p WHERE p.id = target;
        ELSE
            SELECT s.id INTO place FROM @schema@.spaces s WHERE s.id = target;
    END CASE;
    RETURN CASE WHEN NOT FOUND OR is_gone THEN 'target_gone' WHEN is_held THEN 'target'
                WHEN @private@.is_barred(payer_id, place) THEN 'payer' END;
END;
$$;
COMMENT ON FUNCTION @private@.money_obstacle(uuid, text, uuid) IS
    'Internal. Returns why a person cannot pay for a target, or NULL. target_gone is final; target and payer can pass. Stable.';

CREATE OR REPLACE FUNCTION @private@.require_standing(payer_id uuid, kind text, target uuid,
                                                      advice text) RETURNS void
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    obstacle CONSTANT text := @private@.money_obstacle(payer_id, kind, target);
BEGIN
    IF obstacle = 'payer' THEN
        RAISE EXCEPTION 'the payer is banned or has left, and cannot pay for % %', kind, target
            USING ERRCODE = 'check_violation', HINT = advice;
    ELSIF obstacle IS NOT NULL THEN
        -- The message does not tell a payer of another person's ban.
        RAISE EXCEPTION '% % takes no money', kind, target USING ERRCODE = 'check_violation', HINT = advice;
    END IF;
END;
$$;
COMMENT ON FUNCTION @private@.require_standing(uuid, text, uuid, text) IS
    'Internal. Raises 23514 with a hint if money_obstacle finds one. Stable.';

-- Fires after the INSERT, so that row security answers first and an upsert of an existing row
-- passes.
CREATE OR REPLACE FUNCTION @private@.check_standing() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @private@.require_standing((to_jsonb(NEW) ->> TG_ARGV[0])::uuid, NEW.target_type, NEW.target_id, 'Choose another target.');
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.check_standing() IS
    'Internal. Trigger: refuses (23514) new money whose payer or target does not stand. Argument: the column with the payer.';

CREATE OR REPLACE FUNCTION @private@.has_gone_back(payment text) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.reported_payments r WHERE r.payment_id = payment AND r.status = 'refunded');
END;
$$;
COMMENT ON FUNCTION @private@.has_gone_back(text) IS
    'Internal. Checks whether report_refund has recorded a refund or chargeback of a payment. Stable.';

CREATE OR REPLACE FUNCTION @private@.has_lost_funding(bounty uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN @private@.has_gone_back((SELECT t.reference FROM @schema@.bounty_transactions t WHERE t.bounty_id = bounty AND t.number = 1));
END;
$$;
COMMENT ON FUNCTION @private@.has_lost_funding(uuid) IS
    'Internal. Checks whether the payment that funded a bounty has gone back. Stable.';

CREATE OR REPLACE FUNCTION @private@.is_unfunded_payout(job_key text) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT starts_with(job_key, 'bounty:') OR job_key !~ '^bounty:[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' THEN
        RETURN false;
    END IF;
    RETURN @private@.has_lost_funding(right(job_key, 36)::uuid);
END;
$$;
COMMENT ON FUNCTION @private@.is_unfunded_payout(text) IS
    'Internal. Checks whether the idempotency key of a payout names a bounty whose payment has gone back. Stable.';

CREATE OR REPLACE FUNCTION @private@.is_payment_id(payment text) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN char_length(payment) BETWEEN 1 AND 255 AND NOT community_core.looks_like_card_number(payment);
END;
$$;
COMMENT ON FUNCTION @private@.is_payment_id(text) IS
    'Internal. Checks whether reported_payments accepts a text as payment_id. Immutable.';
