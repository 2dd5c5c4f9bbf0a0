-- Gives a released bounty back to its sponsor if the recipient's account is deleted before any payout
-- was sent. The ledger does not change, so the bounty stays released.

CREATE INDEX bounties_lost_recipient_idx ON bounties (closed_at)
    WHERE status = 'released' AND recipient_id IS NULL;

-- As in enqueue_bounty_payouts, a missing job proves nothing after seven years, when it may have been
-- deleted.
CREATE OR REPLACE FUNCTION @private@.refund_unpaid_bounty(bounty uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- This waits for a worker that is claiming the job, and then leaves the job alone.
    DELETE FROM @schema@.payout_jobs j WHERE j.idempotency_key = 'bounty:' || bounty AND j.status = 'queued' AND j.attempts = 0;
    PERFORM @private@.list_bounty_refund(b.id, 'the recipient of the bounty has left') FROM @schema@.bounties b
    WHERE b.id = bounty AND b.closed_at > now() - interval '7 years'
      AND NOT EXISTS (SELECT FROM @schema@.payout_jobs j WHERE j.idempotency_key = 'bounty:' || bounty);
END;
$$;
COMMENT ON FUNCTION @private@.refund_unpaid_bounty(uuid) IS
    'Internal. Deletes the unsent payout of a released bounty, and lists its payment in refunds_due. Does nothing if a payout was sent. Volatile.';

CREATE OR REPLACE FUNCTION @private@.follow_lost_recipient() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @private@.refund_unpaid_bounty(NEW.id);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.follow_lost_recipient() IS
    'Trigger: calls refund_unpaid_bounty when the account of the recipient is deleted.';
CREATE OR REPLACE TRIGGER bounties_follow_lost_recipient
    AFTER UPDATE OF recipient_id ON bounties FOR EACH ROW
    WHEN (OLD.recipient_id IS NOT NULL AND NEW.recipient_id IS NULL)
    EXECUTE FUNCTION @private@.follow_lost_recipient();

-- The owner may have settled such a bounty by hand, so the hint offers both choices.
CREATE OR REPLACE FUNCTION @private@.check_lost_recipients()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT $name$@schema@.bounties $name$ || b.id, 'warn', 1::numeric, 'rows',
           format('the recipient has left, and payment %s was neither paid out nor refunded', t.reference),
           format('SELECT * FROM %s WHERE id = %L', $name$@schema@.bounties$name$, b.id)
               || @private@.sql_comment(format('to list the payment in refunds_due(): SELECT %s(%L);',
                                               $name$@private@.refund_unpaid_bounty$name$, b.id))
               || @private@.sql_comment(format('if you have already returned the money: SELECT %s(%L, NULL);',
                                               $name$@schema@.report_refund$name$, t.reference))
    FROM @schema@.bounties b JOIN @schema@.bounty_transactions t ON t.bounty_id = b.id AND t.number = 1
    WHERE b.status = 'released' AND b.recipient_id IS NULL AND b.closed_at > now() - interval '7 years'
      AND (SELECT j.status = 'queued' AND j.attempts = 0 FROM @schema@.payout_jobs j WHERE j.idempotency_key = 'bounty:' || b.id) IS NOT FALSE
      AND (SELECT r.status = 'booked' AND r.reason IS NULL FROM @schema@.reported_payments r WHERE r.payment_id = t.reference) IS NOT FALSE
    ORDER BY b.closed_at DESC LIMIT 100;
$$;
COMMENT ON FUNCTION @private@.check_lost_recipients() IS
    'Internal. Reports up to 100 released bounties whose recipient has left, and whose money is neither paid out nor due. Stable.';
