-- Bounties, and the ledger of their escrow. The ledger determines the status of a bounty.

CREATE TABLE bounties (
    id              uuid          NOT NULL DEFAULT gen_random_uuid(),
    target_type     text          NOT NULL,
    target_id       uuid          NOT NULL,
    space_id        uuid,
    sponsor_id      uuid                   DEFAULT auth.uid(),
    recipient_id    uuid,
    amount          numeric(20,4) NOT NULL,
    currency        text          NOT NULL,
    status          text          NOT NULL DEFAULT 'pending',
    escrow_balance  numeric(20,4) NOT NULL DEFAULT 0,
    dispute_balance numeric(20,4) NOT NULL DEFAULT 0,
    dispute_status  text          NOT NULL DEFAULT 'none',
    expires_at      timestamptz   NOT NULL,
    closed_at       timestamptz,
    created_at      timestamptz   NOT NULL DEFAULT now(),
    updated_at      timestamptz   NOT NULL DEFAULT now(),
    CONSTRAINT bounties_pkey PRIMARY KEY (id),
    CONSTRAINT bounties_sponsor_id_fkey
        FOREIGN KEY (sponsor_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT bounties_recipient_id_fkey
        FOREIGN KEY (recipient_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT bounties_target_type_check
        CHECK (target_type IN ('question', 'post', 'event', 'workshop')),
    CONSTRAINT bounties_currency_check CHECK (currency_decimals(currency) IS NOT NULL),
    CONSTRAINT bounties_amount_check CHECK (amount > 0 AND fits_currency(amount, currency)),
    CONSTRAINT bounties_status_check CHECK (
        status IN ('pending', 'cancelled', 'funded', 'disputed', 'released', 'refunded')),
    -- The whole amount is in escrow while the bounty is funded, and in the dispute account while it
    -- is disputed. In every other status, both balances are 0.
    CONSTRAINT bounties_balance_check CHECK (
        escrow_balance = CASE status WHEN 'funded' THEN amount ELSE 0 END
        AND dispute_balance = CASE status WHEN 'disputed' THEN amount ELSE 0 END),
    CONSTRAINT bounties_dispute_status_check CHECK (
        dispute_status IN ('none', 'open', 'resolved')
        AND (dispute_status = 'open') = (status = 'disputed')),
    CONSTRAINT bounties_recipient_id_check CHECK (
        recipient_id IS NULL OR (status = 'released' AND recipient_id IS DISTINCT FROM sponsor_id)),
    CONSTRAINT bounties_expires_at_check CHECK (expires_at > created_at),
    CONSTRAINT bounties_closed_at_check CHECK (
        (closed_at IS NOT NULL) = (status IN ('cancelled', 'released', 'refunded')))
);
COMMENT ON TABLE bounties IS
    'Rewards for a good answer or another task. funded: the amount is in escrow; disputed: it is held until staff decides; released: the recipient got it; refunded: the sponsor got it back. It cannot be deleted for seven years after it was closed.';
COMMENT ON COLUMN bounties.space_id IS
    'The target''s space, set by a trigger; no foreign key, so that it outlives the space.';
COMMENT ON COLUMN bounties.sponsor_id IS
    'The person who offers the bounty; NULL after the account is deleted.';
COMMENT ON COLUMN bounties.recipient_id IS
    'The person who received it; NULL after the account is deleted.';
COMMENT ON COLUMN bounties.status IS
    'The type of the bounty''s latest row in bounty_transactions. It is pending before the first transaction, and cancelled if the bounty was withdrawn before it was funded.';
COMMENT ON COLUMN bounties.escrow_balance IS
    'The amount in escrow, maintained from bounty_transactions.';
COMMENT ON COLUMN bounties.dispute_balance IS
    'The amount that is held during a dispute, maintained from bounty_transactions.';
SELECT community_core.create_value_rules('bounties',
    '{"amount": "finite", "currency": "currency", "expires_at": "finite"}', quota => 'payments',
    checks => '{"bounties_currency_check": "currency must be a currency code of ISO 4217, such as EUR",
                "bounties_amount_check": "amount must be more than 0, with no more decimals than its currency has",
                "bounties_expires_at_check": "expires_at must be after created_at"}');
CREATE INDEX bounties_target_id_idx ON bounties (target_type, target_id);
CREATE INDEX bounties_space_id_idx ON bounties (space_id, status);
CREATE INDEX bounties_sponsor_id_idx ON bounties (sponsor_id);
CREATE INDEX bounties_recipient_id_idx ON bounties (recipient_id);
CREATE INDEX bounties_expires_at_idx ON bounties (expires_at) WHERE status = 'funded';
CREATE INDEX bounties_closed_at_idx ON bounties (closed_at);
-- A target has at most one open bounty, because questions.bounty_amount shows a single amount.
CREATE UNIQUE INDEX bounties_open_key ON bounties (target_type, target_id)
    WHERE status IN ('funded', 'disputed');

CREATE POLICY bounties_select_guests ON bounties
    FOR SELECT TO anon
    USING (status NOT IN ('pending', 'cancelled')
           AND community_core.memoized('may_read_space(uuid)', space_id));
CREATE POLICY bounties_select_readers ON bounties
    FOR SELECT TO authenticated
    USING (sponsor_id = (SELECT auth.uid()) OR recipient_id = (SELECT auth.uid())
           OR (status NOT IN ('pending', 'cancelled')
               AND community_core.memoized('may_read_space(uuid)', space_id)));
CREATE POLICY bounties_insert_own ON bounties
    FOR INSERT TO authenticated
    WITH CHECK (sponsor_id = (SELECT auth.uid()) AND may_write_in(space_id));
SELECT community_core.protect_columns('bounties', maintained => '{updated_at}',
    immutable => '{target_type,target_id,sponsor_id,amount,currency,expires_at}',
    server => '{space_id,recipient_id,escrow_balance,dispute_balance,dispute_status,closed_at,created_at}',
    initial => '{status}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON bounties FOR EACH ROW EXECUTE FUNCTION provide_profile_of_row('sponsor_id');

CREATE TABLE bounty_transactions (
    id               uuid          NOT NULL DEFAULT uuid_v7(),
    bounty_id        uuid          NOT NULL,
    number           int           NOT NULL,
    transaction_type text          NOT NULL,
    from_account     text          NOT NULL,
    to_account       text          NOT NULL,
    amount           numeric(20,4) NOT NULL,
    currency         text          NOT NULL,
    recipient_id     uuid,
    reason           text,
    reference        text          NOT NULL,
    processed_at     timestamptz   NOT NULL DEFAULT now(),
    CONSTRAINT bounty_transactions_pkey PRIMARY KEY (id),
    CONSTRAINT bounty_transactions_bounty_id_number_key UNIQUE (bounty_id, number),
    -- A payment funds one bounty, and a bounty is released once.
    CONSTRAINT bounty_transactions_reference_key UNIQUE (reference),
    CONSTRAINT bounty_transactions_bounty_id_fkey
        FOREIGN KEY (bounty_id) REFERENCES bounties (id) ON DELETE CASCADE,
    CONSTRAINT bounty_transactions_amount_check
        CHECK (amount > 0 AND fits_currency(amount, currency)),
    CONSTRAINT bounty_transactions_currency_check CHECK (currency_decimals(currency) IS NOT NULL),
    CONSTRAINT bounty_transactions_number_check
        CHECK ((number = 1) = (transaction_type = 'funded')),
    -- One row has both the debited and the credited account, so the ledger always balances.
    CONSTRAINT bounty_transactions_accounts_check CHECK (CASE transaction_type
        WHEN 'funded'   THEN from_account = 'sponsor' AND to_account = 'escrow'
        WHEN 'disputed' THEN from_account = 'escrow' AND to_account = 'dispute'
        WHEN 'released' THEN from_account IN ('escrow', 'dispute') AND to_account = 'recipient'
        WHEN 'refunded' THEN from_account IN ('escrow', 'dispute') AND to_account = 'sponsor'
        ELSE false END),
    CONSTRAINT bounty_transactions_recipient_id_check
        CHECK ((recipient_id IS NOT NULL) = (to_account = 'recipient')),
    CONSTRAINT bounty_transactions_reason_check CHECK (
        (reason IS NOT NULL) = (transaction_type = 'disputed')
        AND @private@.is_visible_text(reason, 10000)),
    CONSTRAINT bounty_transactions_reference_check CHECK (char_length(reference) BETWEEN 1 AND 255)
);
COMMENT ON TABLE bounty_transactions IS
    'The ledger of the bounties'' escrow, double-entry: each row takes amount from one account of its bounty and gives it to another. Append-only; rows are deleted only with their bounty.';
COMMENT ON COLUMN bounty_transactions.number IS
    'The number of the transaction within its bounty, from 1, without gaps; set by a trigger.';
COMMENT ON COLUMN bounty_transactions.recipient_id IS
    'The recipient. No foreign key, so that the record outlives the account.';
COMMENT ON COLUMN bounty_transactions.reference IS
    'A unique key that prevents duplicate transactions. For funding, it is the provider''s id of the payment. The module''s functions generate it for later transactions.';
SELECT community_core.create_value_rules('bounty_transactions', '{"reason": "text 10000"}',
    checks => '{"bounty_transactions_reason_check": "reason must have a visible character in a dispute, and be NULL otherwise"}');

CREATE OR REPLACE FUNCTION own_bounty_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT b.id FROM @schema@.bounties b WHERE b.sponsor_id = (SELECT auth.uid()) OR b.recipient_id = (SELECT auth.uid());
END;
$$;
COMMENT ON FUNCTION own_bounty_ids() IS
$$Returns the ids of the bounties that the caller sponsored or received.
Errors: None.
Example:
-- As Ada:
SELECT amount, status FROM bounties WHERE id IN (SELECT own_bounty_ids());$$;
GRANT EXECUTE ON FUNCTION own_bounty_ids() TO authenticated, service_role;
CREATE POLICY bounty_transactions_select_party ON bounty_transactions
    FOR SELECT TO authenticated USING (bounty_id = ANY (ARRAY(SELECT own_bounty_ids())));

CREATE OR REPLACE FUNCTION bounty_balances(bounty_id uuid)
RETURNS TABLE (account text, balance numeric)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT e.account, pg_catalog.sum(e.amount)
    FROM @schema@.bounty_transactions t
    CROSS JOIN LATERAL (VALUES (t.from_account, -t.amount), (t.to_account, t.amount)) AS e (account, amount)
    WHERE t.bounty_id = bounty_balances.bounty_id
    GROUP BY e.account ORDER BY e.account;
$$;
COMMENT ON FUNCTION bounty_balances(uuid) IS
$$Returns the balance of each account in a bounty's ledger: `sponsor`, `escrow`, `dispute` and `recipient`.

The balances add up to 0. An account without a transaction has no row.
Arguments:
- bounty_id: The bounty.
Errors: None.
Example:
-- As the service:
SELECT status FROM fund_bounty(:'bounty', 'pi_1');
SELECT * FROM bounty_balances(:'bounty');$$;
GRANT EXECUTE ON FUNCTION bounty_balances(uuid) TO service_role;
