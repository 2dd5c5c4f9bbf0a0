-- Queues one payout for each released bounty, as soon as its recipient has a verified account.

-- Releasing a bounty and verifying an account both lock the recipient's profile. So the second of
-- two concurrent transactions sees the first, and queues the payout. A sent payout is kept for seven
-- years, so a bounty that was closed within that time and has none was never paid.
CREATE OR REPLACE FUNCTION enqueue_bounty_payouts(recipient_id uuid DEFAULT NULL) RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    enqueued bigint;
BEGIN
    PERFORM FROM @schema@.profiles p WHERE p.id = enqueue_bounty_payouts.recipient_id FOR NO KEY UPDATE;
    INSERT INTO @schema@.payout_jobs (idempotency_key, payout_account_id, amount, currency)
    SELECT 'bounty:' || b.id, account.id, b.amount, b.currency
    FROM @schema@.bounties b
    CROSS JOIN LATERAL (
        SELECT a.id FROM @schema@.payout_accounts a
        WHERE a.profile_id = b.recipient_id AND a.kyc_status = 'verified' AND a.status = 'active'
        ORDER BY a.created_at, a.id LIMIT 1) AS account
    WHERE b.status = 'released' AND b.closed_at > now() - '7 years'::interval
      AND (enqueue_bounty_payouts.recipient_id IS NULL OR b.recipient_id = enqueue_bounty_payouts.recipient_id)
      AND NOT EXISTS (SELECT FROM @schema@.payout_jobs j WHERE j.idempotency_key = 'bounty:' || b.id)
      AND NOT @private@.has_lost_funding(b.id)
    ORDER BY b.closed_at, b.id
    ON CONFLICT (idempotency_key) DO NOTHING;
    GET DIAGNOSTICS enqueued = ROW_COUNT;
    RETURN enqueued;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION enqueue_bounty_payouts(uuid) IS
$$Queues the missing payouts of released bounties, and returns their number.

Each goes to the recipient's oldest verified and active account, under the key `bounty:<id>`. Without such an account, it stays due.
A bounty whose payment has gone back gets none.
Triggers call this function at a release, and when an account is verified. `maintain()` calls it.
Arguments:
- recipient_id: The recipient, by the id of the account. NULL means all recipients.
Errors: None.
Example:
-- As the service:
SELECT enqueue_bounty_payouts();$$;
GRANT EXECUTE ON FUNCTION enqueue_bounty_payouts(uuid) TO service_role;

CREATE OR REPLACE FUNCTION pay_bounty_out() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.enqueue_bounty_payouts((pg_catalog.to_jsonb(NEW) ->> TG_ARGV[0])::uuid);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION pay_bounty_out() IS
    'Trigger: queues the payout of a released bounty, and the earlier payouts of a person whose account is verified. Argument: the column with the person.';
CREATE OR REPLACE TRIGGER bounties_pay_out
    AFTER UPDATE OF status ON bounties FOR EACH ROW
    WHEN (NEW.status = 'released' AND OLD.status <> 'released')
    EXECUTE FUNCTION pay_bounty_out('recipient_id');
CREATE OR REPLACE TRIGGER payout_accounts_pay_bounties_out
    AFTER INSERT OR UPDATE OF kyc_status, status ON payout_accounts FOR EACH ROW
    WHEN (NEW.kyc_status = 'verified' AND NEW.status = 'active' AND NEW.profile_id IS NOT NULL)
    EXECUTE FUNCTION pay_bounty_out('profile_id');

-- The job with the key bounty:<id> is the only record that a bounty is paid. If the server replaced it
-- by a job with another key, enqueue_bounty_payouts would pay the bounty again.
CREATE OR REPLACE FUNCTION @private@.keep_bounty_payout() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF current_setting('payout_import.replaced_key', true) IS DISTINCT FROM OLD.idempotency_key AND EXISTS (
           SELECT FROM @schema@.bounties b
           WHERE b.id = right(OLD.idempotency_key, 36)::uuid AND b.status = 'released' AND b.recipient_id IS NOT NULL
             AND b.closed_at > now() - interval '7 years' AND NOT @private@.has_lost_funding(b.id)) THEN
        RAISE EXCEPTION 'payout % is kept, because it pays bounty %', OLD.id, right(OLD.idempotency_key, 36)
            USING ERRCODE = 'check_violation',
                  HINT = 'To pay another account of the recipient, update the payout_account_id of this job before its first claim.';
    END IF;
    RETURN OLD;
END;
$$;
COMMENT ON FUNCTION @private@.keep_bounty_payout() IS
    'Internal. Trigger: refuses (23514) to delete the job of a bounty that would be queued again.';
CREATE OR REPLACE TRIGGER payout_jobs_keep_bounty BEFORE DELETE ON payout_jobs FOR EACH ROW
    WHEN (OLD.idempotency_key ~ '^bounty:[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$')
    EXECUTE FUNCTION @private@.keep_bounty_payout();

-- Importing the ledger of a released bounty queues its payout. An import with ON CONFLICT DO NOTHING
-- would then skip the paid job, and a worker would pay the queued one.
CREATE OR REPLACE FUNCTION @private@.replace_queued_payout() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM set_config('payout_import.replaced_key', NEW.idempotency_key, true);
    DELETE FROM @schema@.payout_jobs j WHERE j.idempotency_key = NEW.idempotency_key AND j.status = 'queued' AND j.attempts = 0;
    PERFORM set_config('payout_import.replaced_key', '', true);
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.replace_queued_payout() IS
    'Internal. Trigger: a payout of a bounty that is imported as paid replaces the unclaimed job with its key.';
CREATE OR REPLACE TRIGGER payout_jobs_replace_queued BEFORE INSERT ON payout_jobs FOR EACH ROW
    WHEN (NEW.status = 'paid' AND starts_with(NEW.idempotency_key, 'bounty:'))
    EXECUTE FUNCTION @private@.replace_queued_payout();
