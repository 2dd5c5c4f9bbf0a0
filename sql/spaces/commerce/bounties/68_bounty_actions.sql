-- Functions that fund, release, dispute, resolve and expire bounties.

-- Lets a sponsor cancel a bounty that is not yet funded. Every other status comes from the ledger.
CREATE POLICY bounties_update_own ON bounties
    FOR UPDATE TO authenticated USING (sponsor_id = (SELECT auth.uid()))
    WITH CHECK (sponsor_id = (SELECT auth.uid()));

CREATE OR REPLACE FUNCTION lock_bounty(bounty_id uuid) RETURNS bounties
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    bounty @schema@.bounties;
BEGIN
    SELECT b.* INTO bounty FROM @schema@.bounties b WHERE b.id = lock_bounty.bounty_id;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no bounty %', lock_bounty.bounty_id
            USING ERRCODE = 'check_violation', HINT = 'Give the id of a bounty.';
    END IF;
    -- Locks the question before the bounty, in the same order as accepting an answer does.
    IF bounty.target_type = 'question' THEN
        PERFORM FROM @schema@.questions q WHERE q.post_id = bounty.target_id FOR NO KEY UPDATE;
    END IF;
    SELECT b.* INTO bounty FROM @schema@.bounties b WHERE b.id = lock_bounty.bounty_id FOR NO KEY UPDATE;
    RETURN bounty;
END;
$$;
COMMENT ON FUNCTION lock_bounty(uuid) IS
    'Locks a bounty, and its question before it, and returns it as it is then. Volatile. For the functions of bounties. Errors: 23514 it is not there.';

CREATE OR REPLACE FUNCTION enter_transaction(
    bounty bounties, transaction_type text, from_account text, to_account text, reference text,
    recipient_id uuid DEFAULT NULL, reason text DEFAULT NULL)
RETURNS bounties
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    after @schema@.bounties;
BEGIN
    INSERT INTO @schema@.bounty_transactions
        (bounty_id, transaction_type, from_account, to_account, amount, currency, recipient_id, reason, reference)
    VALUES (bounty.id, enter_transaction.transaction_type, enter_transaction.from_account, enter_transaction.to_account,
            bounty.amount, bounty.currency, enter_transaction.recipient_id, enter_transaction.reason,
            enter_transaction.reference);
    SELECT b.* INTO after FROM @schema@.bounties b WHERE b.id = bounty.id;
    RETURN after;
END;
$$;
COMMENT ON FUNCTION enter_transaction(bounties, text, text, text, text, uuid, text) IS
    'Moves the whole amount of a bounty from one account to another and returns the bounty as it is then. Volatile. For the functions of bounties.';

CREATE OR REPLACE FUNCTION fund_bounty(bounty_id uuid, reference text) RETURNS bounties
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    bounty CONSTANT @schema@.bounties := @schema@.lock_bounty(bounty_id);
BEGIN
    IF EXISTS (SELECT FROM @schema@.bounty_transactions t
               WHERE t.bounty_id = bounty.id AND t.reference = fund_bounty.reference) THEN
        RETURN bounty;
    ELSIF bounty.status = 'pending' AND bounty.expires_at <= now() THEN
        RAISE EXCEPTION 'bounty % has expired', bounty.id
            USING ERRCODE = 'check_violation', HINT = 'Give the payment back.';
    ELSIF EXISTS (SELECT FROM @schema@.bounties b
                  WHERE b.target_type = bounty.target_type AND b.target_id = bounty.target_id
                    AND b.status IN ('funded', 'disputed') AND b.id <> bounty.id) THEN
        RAISE EXCEPTION '% % has a bounty already', bounty.target_type, bounty.target_id
            USING ERRCODE = 'unique_violation', HINT = 'Give the payment back, or wait until that bounty is closed.';
    END IF;
    PERFORM @private@.require_standing(bounty.sponsor_id, bounty.target_type, bounty.target_id, 'Give the payment back.');
    RETURN @schema@.enter_transaction(bounty, 'funded', 'sponsor', 'escrow', reference);
END;
$$;
COMMENT ON FUNCTION fund_bounty(uuid, text) IS
$$Records the payment of a pending bounty, puts it into escrow, and returns the bounty.

A second call with the same payment changes nothing.
Arguments:
- bounty_id: The bounty.
- reference: The provider's id of the payment, which can fund only one bounty.
Errors:
- 23505: The payment has funded another bounty, or the target already has one.
- 23514: The bounty does not exist, is not pending or has expired, its sponsor or target is unavailable, or the payment has gone back.
Example:
-- As the service:
SELECT status, escrow_balance FROM fund_bounty(:'bounty', 'pi_1');$$;

CREATE OR REPLACE FUNCTION accepted_author(question_id uuid) RETURNS uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN (
        SELECT a.author_id FROM @schema@.questions q JOIN @schema@.answers a ON a.id = q.accepted_answer_id
        WHERE q.post_id = accepted_author.question_id);
END;
$$;
COMMENT ON FUNCTION accepted_author(uuid) IS
    'Returns the author of a question''s accepted answer; NULL if there is none. Stable. For the functions of bounties.';

CREATE OR REPLACE FUNCTION release_bounty(bounty_id uuid, recipient_id uuid DEFAULT NULL)
RETURNS bounties
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    bounty CONSTANT @schema@.bounties := @schema@.lock_bounty(bounty_id);
    person CONSTANT uuid := coalesce(release_bounty.recipient_id, CASE bounty.target_type
                                     WHEN 'question' THEN @schema@.accepted_author(bounty.target_id) END);
BEGIN
    PERFORM @private@.require_account();
    IF NOT coalesce(bounty.sponsor_id = auth.uid(), false) AND NOT @schema@.is_staff() THEN
        RAISE EXCEPTION 'bounty % is not yours to release', bounty.id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Its sponsor releases it; dispute_bounty asks staff to decide.';
    ELSIF bounty.status = 'released' AND bounty.recipient_id = coalesce(release_bounty.recipient_id, bounty.recipient_id) THEN
        RETURN bounty;
    ELSIF person IS NULL OR NOT EXISTS (SELECT FROM @schema@.profiles p WHERE p.id = person) THEN
        RAISE EXCEPTION 'bounty % has no recipient', bounty.id
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Accept an answer, or name an existing recipient.';
    END IF;
    RETURN @schema@.enter_transaction(bounty, 'released', 'escrow', 'recipient', 'release:' || bounty.id, person);
END;
$$;
COMMENT ON FUNCTION release_bounty(uuid, uuid) IS
$$Gives a funded bounty to its recipient, and returns the bounty.

It is released once, even if several sessions call at the same time. A second call for the same recipient changes nothing.
Arguments:
- bounty_id: The bounty.
- recipient_id: The recipient, by the id of the account. NULL means the author of the accepted answer.
Errors:
- 22023: There is no such recipient.
- 23514: The bounty does not exist, is not funded, is disputed or closed, has lost its payment, or would go to its sponsor.
- 42501: The caller is neither the sponsor nor staff.
Example:
-- As the service:
SELECT status FROM fund_bounty(:'bounty', 'pi_1');
-- As Ada:
SELECT status FROM release_bounty(:'bounty', :'ben');$$;

CREATE OR REPLACE FUNCTION dispute_bounty(bounty_id uuid, reason text) RETURNS bounties
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    bounty CONSTANT @schema@.bounties := @schema@.lock_bounty(bounty_id);
BEGIN
    PERFORM @private@.require_account();
    IF NOT (coalesce(bounty.sponsor_id = auth.uid(), false) OR @schema@.is_staff()
            OR (bounty.target_type = 'question' AND EXISTS (
                SELECT FROM @schema@.answers a WHERE a.question_id = bounty.target_id AND a.author_id = auth.uid()))) THEN
        RAISE EXCEPTION 'bounty % is not yours to dispute', bounty.id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Its sponsor and those who answered can.';
    END IF;
    RETURN @schema@.enter_transaction(bounty, 'disputed', 'escrow', 'dispute', 'dispute:' || bounty.id, reason => reason);
END;
$$;
COMMENT ON FUNCTION dispute_bounty(uuid, text) IS
$$Holds a funded bounty until staff decide, and returns it.

A disputed bounty does not expire, and cannot be released.
Arguments:
- bounty_id: The bounty.
- reason: The reason for the dispute.
Errors:
- 23514: The bounty does not exist or is not funded, or the reason is blank.
- 42501: The caller is not the sponsor, the author of an answer to the question, or staff.
Example:
-- As the service:
SELECT status FROM fund_bounty(:'bounty', 'pi_1');
-- As Ben:
SELECT status FROM dispute_bounty(:'bounty', 'My answer solved it.');$$;

CREATE OR REPLACE FUNCTION resolve_dispute(bounty_id uuid, recipient_id uuid DEFAULT NULL)
RETURNS bounties
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    bounty @schema@.bounties;
BEGIN
    IF NOT @schema@.is_staff() THEN
        RAISE EXCEPTION 'dispute of bounty % is not yours to resolve', bounty_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Staff of the site decides.';
    END IF;
    bounty := @schema@.lock_bounty(bounty_id);
    IF recipient_id IS NULL THEN
        RETURN @schema@.enter_transaction(bounty, 'refunded', 'dispute', 'sponsor', 'refund:' || bounty.id);
    ELSIF NOT EXISTS (SELECT FROM @schema@.profiles p WHERE p.id = resolve_dispute.recipient_id) THEN
        RAISE EXCEPTION 'there is no profile %', recipient_id
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Name an existing recipient.';
    END IF;
    RETURN @schema@.enter_transaction(bounty, 'released', 'dispute', 'recipient', 'release:' || bounty.id, recipient_id);
END;
$$;
COMMENT ON FUNCTION resolve_dispute(uuid, uuid) IS
$$Decides the dispute of a bounty, and returns the bounty.

The decision is recorded in `audit_logs`.
Arguments:
- bounty_id: The bounty.
- recipient_id: The person who gets the bounty. NULL gives it back to the sponsor.
Errors:
- 22023: The recipient has no profile.
- 23514: The bounty does not exist or is not disputed, or the recipient is the sponsor.
- 42501: The caller is not staff.
Example:
-- As the service:
SELECT status FROM fund_bounty(:'bounty', 'pi_1');
SELECT status FROM dispute_bounty(:'bounty', 'The answer was copied.');
SELECT status FROM resolve_dispute(:'bounty');$$;

CREATE OR REPLACE FUNCTION expire_bounties(how_many int, at timestamptz DEFAULT now())
RETURNS SETOF bounties
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    due    uuid;
    bounty @schema@.bounties;
BEGIN
    FOR due IN
        SELECT b.id FROM @schema@.bounties b WHERE b.status = 'funded' AND b.expires_at <= at
        ORDER BY b.expires_at, b.id LIMIT how_many
    LOOP
        bounty := @schema@.lock_bounty(due);
        IF bounty.status = 'funded' THEN
            RETURN NEXT @schema@.enter_transaction(bounty, 'refunded', 'escrow', 'sponsor', 'refund:' || bounty.id);
        END IF;
    END LOOP;
END;
$$;
COMMENT ON FUNCTION expire_bounties(int, timestamptz) IS
$$Gives expired funded bounties back to their sponsors, oldest first, and returns them.

A disputed bounty does not expire. Each payment is listed in `refunds_due`. `maintain()` calls it.
Arguments:
- how_many: The most rows to return.
- at: The time that counts as the present.
Errors:
- 2201W: `how_many` is negative.
Example:
-- As the service:
SELECT status FROM fund_bounty(:'bounty', 'pi_1');
SELECT amount, status FROM expire_bounties(100, now() + interval '8 days');$$;
GRANT EXECUTE ON FUNCTION fund_bounty(uuid, text), expire_bounties(int, timestamptz)
    TO service_role;
GRANT EXECUTE
    ON FUNCTION release_bounty(uuid, uuid), dispute_bounty(uuid, text), resolve_dispute(uuid, uuid)
    TO authenticated, service_role;

CREATE OR REPLACE FUNCTION release_on_acceptance() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    open   uuid;
    author CONSTANT uuid := @schema@.accepted_author(NEW.post_id);
BEGIN
    SELECT b.id INTO open FROM @schema@.bounties b
    WHERE b.target_type = 'question' AND b.target_id = NEW.post_id AND b.status = 'funded'
      AND b.sponsor_id = auth.uid() AND b.sponsor_id <> author AND NOT @private@.has_lost_funding(b.id);
    IF FOUND THEN
        PERFORM @schema@.release_bounty(open, author);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION release_on_acceptance() IS
    'Trigger: releases the bounty to the answer''s author when the sponsor accepts the answer. If a moderator accepts it, the sponsor still has to release the bounty.';
CREATE OR REPLACE TRIGGER questions_release_bounty
    AFTER UPDATE OF accepted_answer_id ON questions FOR EACH ROW
    WHEN (NEW.accepted_answer_id IS NOT NULL
          AND NEW.accepted_answer_id IS DISTINCT FROM OLD.accepted_answer_id)
    EXECUTE FUNCTION release_on_acceptance();
