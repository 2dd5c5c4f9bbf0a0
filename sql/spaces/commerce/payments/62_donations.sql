-- Donations, with fees and refunds. They cannot be deleted for seven years.

CREATE TABLE donations (
    id                uuid          NOT NULL DEFAULT uuid_v7(),
    profile_id        uuid                   DEFAULT auth.uid(),
    target_type       text          NOT NULL,
    target_id         uuid          NOT NULL,
    space_id          uuid,
    amount            numeric(20,4) NOT NULL,
    currency          text          NOT NULL,
    fee_amount        numeric(20,4) NOT NULL DEFAULT 0,
    donor_covers_fees boolean       NOT NULL DEFAULT false,
    charged_amount    numeric(20,4) NOT NULL DEFAULT 0,
    received_amount   numeric(20,4) NOT NULL DEFAULT 0,
    refunded_amount   numeric(20,4) NOT NULL DEFAULT 0,
    refund_of         uuid,
    is_recurring      boolean       NOT NULL DEFAULT false,
    pledge_id         uuid,
    period_start      timestamptz,
    status            text          NOT NULL DEFAULT 'pending',
    external_id       text,
    failure           text,
    receipt_url       text,
    idempotency_key   text,
    available_at      timestamptz,
    settled_at        timestamptz,
    created_at        timestamptz   NOT NULL DEFAULT now(),
    updated_at        timestamptz   NOT NULL DEFAULT now(),
    provider_key      text,
    first_sent_at     timestamptz,
    revision          int           NOT NULL DEFAULT 0,
    CONSTRAINT donations_pkey PRIMARY KEY (id),
    -- One donation for each period of a pledge.
    CONSTRAINT donations_pledge_id_period_start_key UNIQUE (pledge_id, period_start),
    CONSTRAINT donations_external_id_key UNIQUE (external_id),
    CONSTRAINT donations_idempotency_key_key UNIQUE (idempotency_key),
    CONSTRAINT donations_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT donations_pledge_id_fkey FOREIGN KEY (pledge_id) REFERENCES pledges (id),
    CONSTRAINT donations_refund_of_fkey FOREIGN KEY (refund_of) REFERENCES donations (id),
    CONSTRAINT donations_target_type_check
        CHECK (target_type IN ('space', 'profile', 'post', 'event', 'workshop')),
    CONSTRAINT donations_currency_check CHECK (currency_decimals(currency) IS NOT NULL),
    CONSTRAINT donations_amount_check CHECK (amount > 0 AND fits_currency(amount, currency)),
    -- Concurrent refunds can never exceed the amount that was paid.
    CONSTRAINT donations_refunded_amount_check CHECK (
        refunded_amount >= 0 AND refunded_amount <= greatest(amount, charged_amount)),
    CONSTRAINT donations_received_amount_check CHECK (received_amount >= 0),
    CONSTRAINT donations_pledge_check
        CHECK (num_nulls(pledge_id, period_start) IN (0, 2)
               AND (is_recurring OR pledge_id IS NULL)),
    CONSTRAINT donations_status_check CHECK (status IN ('pending', 'completed', 'failed')),
    CONSTRAINT donations_settled_at_check CHECK ((settled_at IS NULL) = (status = 'pending')),
    CONSTRAINT donations_failure_check CHECK (failure IS NULL OR status = 'failed'),
    CONSTRAINT donations_receipt_url_check
        CHECK (receipt_url IS NULL OR (status = 'completed' AND char_length(receipt_url) <= 2000))
);
-- NOT VALID spares an upgrade the scan: the rules of earlier releases were stricter. A chargeback's
-- fee can exceed its amount.
ALTER TABLE donations ADD CONSTRAINT donations_fee_amount_check CHECK (
    fee_amount >= 0 AND fits_currency(fee_amount, currency)
    AND (donor_covers_fees OR refund_of IS NOT NULL OR fee_amount <= amount)) NOT VALID;
ALTER TABLE donations ADD CONSTRAINT donations_refund_of_check CHECK (
    refund_of IS NULL OR (refund_of <> id AND refunded_amount = 0 AND pledge_id IS NULL)) NOT VALID;
COMMENT ON TABLE donations IS
    'Donations. pending: the payment provider has not answered yet. Completed and failed rows change only by complete_donation and fail_donation, and cannot be deleted for seven years. A refund is a row of its own, with refund_of.';
COMMENT ON COLUMN donations.profile_id IS 'The donor; NULL after the account is deleted.';
COMMENT ON COLUMN donations.space_id IS
    'The target''s space, set by a trigger; no foreign key, so that it outlives the space.';
COMMENT ON COLUMN donations.fee_amount IS
    'The fee of the payment provider; see donation_fee. In a refund: the fee for the refund or the chargeback.';
COMMENT ON COLUMN donations.charged_amount IS
    'The amount that the donor pays, with the fee if donor_covers_fees. In a refund: the amount that the donor gets back.';
COMMENT ON COLUMN donations.received_amount IS
    'The amount that the target gets: charged_amount without the fee. In a refund: the amount that the target gives back, with the fee.';
COMMENT ON COLUMN donations.refunded_amount IS
    'The part of charged_amount that pending and completed refunds give back; maintained by a trigger.';
COMMENT ON COLUMN donations.external_id IS
    'The payment provider''s id of the charge or the refund.';
COMMENT ON COLUMN donations.available_at IS
    'The time from which another worker may claim the donation of a pledge, if the first has not answered.';
COMMENT ON COLUMN donations.settled_at IS
    'The time at which it was completed or failed; set by a trigger.';
COMMENT ON COLUMN donations.provider_key IS
    'The idempotency key to send to the provider. It changes only after a failure that is reported as definite.';
COMMENT ON COLUMN donations.first_sent_at IS
    'The time at which a worker first got provider_key, or submitted the payment.';
COMMENT ON COLUMN donations.revision IS
    'The number of times that the provider has changed a result after it was recorded, such as from failed to successful.';
SELECT community_core.create_value_rules('donations',
    '{"amount": "finite", "currency": "currency", "fee_amount": "finite", "receipt_url": "link 2000",
      "idempotency_key": "text 1000"}', quota => 'payments',
    checks => '{"donations_currency_check": "currency must be a currency code of ISO 4217, such as EUR",
                "donations_amount_check": "amount must be more than 0, with no more decimals than its currency has"}');
CREATE INDEX donations_profile_id_idx ON donations (profile_id, created_at);
CREATE INDEX donations_target_id_idx ON donations (target_type, target_id);
CREATE INDEX donations_refund_of_idx ON donations (refund_of) WHERE refund_of IS NOT NULL;
CREATE INDEX donations_settled_at_idx ON donations (settled_at);
CREATE INDEX donations_available_at_idx ON donations (available_at)
    WHERE status = 'pending' AND pledge_id IS NOT NULL;

CREATE POLICY donations_select_own ON donations
    FOR SELECT TO authenticated USING (profile_id = (SELECT auth.uid()));
CREATE POLICY donations_insert_own ON donations
    FOR INSERT TO authenticated
    WITH CHECK ((profile_id = (SELECT auth.uid())
                 OR community_core.refuse_other_person(tableoid, 'profile_id'))
                AND (NOT (SELECT is_site_banned()) OR refuse_banned(tableoid)));
SELECT community_core.protect_columns('donations',
    maintained => '{charged_amount,received_amount,refunded_amount,provider_key,first_sent_at,revision,updated_at}',
    immutable => '{profile_id,target_type,target_id,amount,currency,donor_covers_fees}',
    server => '{space_id,fee_amount,refund_of,is_recurring,pledge_id,period_start,external_id,failure,receipt_url,
                idempotency_key,available_at,settled_at,created_at}',
    functions => '{"status": "complete_donation(donation_id, external_id) as the server"}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON donations FOR EACH ROW EXECUTE FUNCTION provide_profile_of_row('profile_id');

CREATE OR REPLACE FUNCTION keep_donation() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    -- The columns that may still change. The amount and the target never change, not even while the donation is pending.
    -- A settled result changes only with a new revision, which app roles cannot write.
    is_open      CONSTANT boolean := TG_OP = 'UPDATE' AND (OLD.status = 'pending' OR NEW.revision = OLD.revision + 1);
    open_columns CONSTANT text[] := CASE WHEN is_open
        THEN '{status,fee_amount,external_id,failure,receipt_url,available_at,settled_at,provider_key,first_sent_at,revision}'
        ELSE '{}'::text[] END
        || '{profile_id,refunded_amount,charged_amount,received_amount,updated_at}'::text[];
    changed text;
BEGIN
    IF TG_OP = 'DELETE' THEN
        IF OLD.settled_at > now() - '7 years'::interval THEN
            RAISE EXCEPTION 'donation % is kept until %', OLD.id, (OLD.settled_at + '7 years'::interval)::date
                USING ERRCODE = 'check_violation', HINT = 'What was paid is kept for seven years.';
        END IF;
        RETURN OLD;
    END IF;
    -- A fee that becomes known after the charge cannot change what the donor paid. A pledge is charged as it was claimed,
    -- and a donation with the estimate that the server stored.
    NEW.charged_amount := CASE
        WHEN OLD.charged_amount > 0
             AND (OLD.status = 'completed' OR ((OLD.pledge_id IS NOT NULL OR OLD.fee_amount > 0) AND NEW.status <> 'pending'))
            THEN OLD.charged_amount
        WHEN NEW.donor_covers_fees AND NEW.refund_of IS NULL THEN NEW.amount + NEW.fee_amount
        ELSE NEW.amount END;
    NEW.received_amount := NEW.charged_amount + CASE WHEN NEW.refund_of IS NULL THEN -NEW.fee_amount ELSE NEW.fee_amount END;
    IF TG_OP = 'INSERT' THEN
        -- An imported donation keeps the time at which it was settled.
        NEW.settled_at := CASE WHEN NEW.status <> 'pending' THEN coalesce(NEW.settled_at, now()) END;
        NEW.refunded_amount := 0;
        RETURN NEW;
    END IF;
    IF is_open THEN
        NEW.settled_at := CASE NEW.status WHEN 'pending' THEN NULL WHEN OLD.status THEN OLD.settled_at ELSE now() END;
    END IF;
    SELECT o.key INTO changed
    FROM pg_catalog.jsonb_each(pg_catalog.to_jsonb(OLD)) o
    WHERE o.key <> ALL (open_columns) AND o.value IS DISTINCT FROM pg_catalog.to_jsonb(NEW) -> o.key
    ORDER BY o.key LIMIT 1;
    IF changed IS NULL AND NEW.profile_id IS DISTINCT FROM OLD.profile_id
       AND (NEW.profile_id IS NOT NULL OR EXISTS (SELECT FROM @schema@.profiles p WHERE p.id = OLD.profile_id)) THEN
        changed := 'profile_id';
    END IF;
    IF changed IS NULL AND NEW.refunded_amount <> OLD.refunded_amount
       AND NEW.refunded_amount <> (SELECT coalesce(pg_catalog.sum(r.amount), 0) FROM @schema@.donations r
                                   WHERE r.refund_of = NEW.id AND r.status <> 'failed') THEN
        changed := 'refunded_amount';
    END IF;
    IF changed IS NOT NULL THEN
        RAISE EXCEPTION 'donation % is % and its % stays as it is', OLD.id, OLD.status, changed
            USING ERRCODE = 'check_violation',
                  HINT = 'Give it back with refund_donation, and make another donation.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_donation() IS
    'Trigger: refuses a direct change of a completed or failed donation, and its deletion for seven years (23514). The target and the amount never change. Sets settled_at.';

CREATE OR REPLACE FUNCTION check_refund() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    original @schema@.donations;
BEGIN
    -- Refunds of one donation take turns.
    SELECT d.* INTO original FROM @schema@.donations d WHERE d.id = NEW.refund_of FOR NO KEY UPDATE;
    IF EXISTS (SELECT FROM @schema@.donations d WHERE d.id = NEW.id AND d.refund_of = NEW.refund_of) THEN
        -- An upsert of this refund: its amount is counted already.
        NULL;
    ELSIF original.status IS DISTINCT FROM 'completed' OR original.refund_of IS NOT NULL THEN
        RAISE EXCEPTION 'donation % is not a completed donation', NEW.refund_of
            USING ERRCODE = 'check_violation', HINT = 'Only what was paid is given back.';
    ELSIF NEW.currency <> original.currency THEN
        RAISE EXCEPTION 'donation % was made in %, not in %', original.id, original.currency, NEW.currency
            USING ERRCODE = 'check_violation', HINT = 'A refund is in the currency of what was paid.';
    ELSIF NEW.status <> 'failed' AND (original.refunded_amount = original.charged_amount
                                      OR original.refunded_amount + NEW.amount > original.charged_amount) THEN
        RAISE EXCEPTION '% % are left of donation %, not %', original.charged_amount - original.refunded_amount,
                        original.currency, original.id, NEW.amount
            USING ERRCODE = 'check_violation', HINT = 'Refunds never exceed what was paid; those under way count.';
    END IF;
    NEW.profile_id := original.profile_id;
    NEW.target_type := original.target_type;
    NEW.target_id := original.target_id;
    NEW.space_id := original.space_id;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION check_refund() IS
    'Trigger: refuses a refund of a donation that was not paid, in another currency, or of more than is left (23514). Sets the donor and the target.';

CREATE OR REPLACE FUNCTION count_refund() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    before CONSTANT numeric := CASE WHEN TG_OP = 'INSERT' OR OLD.status = 'failed' THEN 0 ELSE OLD.amount END;
    after  CONSTANT numeric := CASE WHEN TG_OP = 'DELETE' OR NEW.status = 'failed' THEN 0 ELSE NEW.amount END;
BEGIN
    IF before <> after THEN
        UPDATE @schema@.donations d SET refunded_amount = d.refunded_amount + after - before
        WHERE d.id = coalesce(NEW.refund_of, OLD.refund_of);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION count_refund() IS
    'Trigger: keeps refunded_amount of the donation that is given back.';

CREATE OR REPLACE TRIGGER donations_check_refund
    BEFORE INSERT ON donations FOR EACH ROW WHEN (NEW.refund_of IS NOT NULL)
    EXECUTE FUNCTION check_refund();
CREATE OR REPLACE TRIGGER donations_check_target
    BEFORE INSERT ON donations FOR EACH ROW WHEN (NEW.refund_of IS NULL)
    EXECUTE FUNCTION check_money_target();
-- Skips a donation that is inserted as settled, because that is an import. Also skips the donations
-- of pledges, which claim_due_pledges has already checked.
CREATE OR REPLACE TRIGGER donations_check_standing
    AFTER INSERT ON donations FOR EACH ROW
    WHEN (NEW.status = 'pending' AND NEW.refund_of IS NULL AND NEW.pledge_id IS NULL)
    EXECUTE FUNCTION @private@.check_standing('profile_id');
CREATE OR REPLACE TRIGGER donations_keep
    BEFORE INSERT OR UPDATE OR DELETE ON donations FOR EACH ROW EXECUTE FUNCTION keep_donation();
CREATE OR REPLACE TRIGGER donations_start_provider_key
    BEFORE INSERT OR UPDATE OF first_sent_at ON donations FOR EACH ROW
    EXECUTE FUNCTION start_provider_key();
CREATE OR REPLACE TRIGGER donations_bar_card_numbers
    BEFORE INSERT OR UPDATE ON donations FOR EACH ROW EXECUTE FUNCTION refuse_card_numbers();
CREATE OR REPLACE TRIGGER donations_count_new_refund
    AFTER INSERT ON donations FOR EACH ROW WHEN (NEW.refund_of IS NOT NULL)
    EXECUTE FUNCTION count_refund();
CREATE OR REPLACE TRIGGER donations_count_refund
    AFTER UPDATE OF status OR DELETE ON donations FOR EACH ROW WHEN (OLD.refund_of IS NOT NULL)
    EXECUTE FUNCTION count_refund();
CREATE OR REPLACE TRIGGER donations_exact_times
    BEFORE UPDATE OF period_start, available_at, settled_at, created_at ON donations FOR EACH ROW
    EXECUTE FUNCTION keep_exact_times('period_start', 'available_at', 'settled_at', 'created_at');
