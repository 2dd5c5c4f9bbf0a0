-- Pledges: recurring donations. Each period becomes one donation, in 63_pledge_charges.sql.

CREATE OR REPLACE FUNCTION period_start(anchor timestamptz, "interval" text, number int)
RETURNS timestamptz
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE STRICT SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    result timestamptz;
BEGIN
    -- From the anchor each time, in UTC: a month's end that was cut short is not passed on, and no
    -- session's time zone moves a charge.
    SELECT (anchor AT TIME ZONE 'UTC' + number * CASE "interval"
                WHEN 'week' THEN '7 days'::pg_catalog."interval" WHEN 'month' THEN '1 month'
                WHEN 'quarter' THEN '3 months' WHEN 'year' THEN '1 year' END) AT TIME ZONE 'UTC' INTO result;
    RETURN result;
END;
$$;
COMMENT ON FUNCTION period_start(timestamptz, text, int) IS
$$Returns the start of a period of a pledge.

If a month lacks the anchor's day, the period starts on its last day: 31 January, 28 February, 31 March.
Arguments:
- anchor: The start of period 0.
- interval: `week`, `month`, `quarter` or `year`. Another value gives NULL.
- number: The number of the period.
Errors: None.
Example:
-- As Ada:
SELECT period_start('2026-01-31 12:00Z', 'month', 1);$$;
GRANT EXECUTE ON FUNCTION period_start(timestamptz, text, int) TO authenticated, service_role;

CREATE TABLE pledges (
    id                uuid          NOT NULL DEFAULT gen_random_uuid(),
    profile_id        uuid                   DEFAULT auth.uid(),
    target_type       text          NOT NULL,
    target_id         uuid          NOT NULL,
    space_id          uuid,
    interval          text          NOT NULL,
    amount            numeric(20,4) NOT NULL,
    currency          text          NOT NULL,
    donor_covers_fees boolean       NOT NULL DEFAULT false,
    payment_method_id uuid,
    status            text          NOT NULL DEFAULT 'active',
    starts_at         timestamptz   NOT NULL DEFAULT now(),
    period            int           NOT NULL DEFAULT 0,
    next_charge_at    timestamptz,
    cancelled_at      timestamptz,
    created_at        timestamptz   NOT NULL DEFAULT now(),
    updated_at        timestamptz   NOT NULL DEFAULT now(),
    obstacle          text,
    CONSTRAINT pledges_pkey PRIMARY KEY (id),
    CONSTRAINT pledges_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT pledges_payment_method_id_fkey FOREIGN KEY (payment_method_id, profile_id)
        REFERENCES payment_methods (id, profile_id) ON DELETE SET NULL (payment_method_id),
    CONSTRAINT pledges_target_type_check
        CHECK (target_type IN ('space', 'profile', 'post', 'event', 'workshop')),
    CONSTRAINT pledges_interval_check CHECK (interval IN ('week', 'month', 'quarter', 'year')),
    CONSTRAINT pledges_amount_check CHECK (amount > 0 AND fits_currency(amount, currency)),
    CONSTRAINT pledges_currency_check CHECK (currency_decimals(currency) IS NOT NULL),
    CONSTRAINT pledges_status_check CHECK (status IN ('active', 'paused', 'cancelled')),
    CONSTRAINT pledges_starts_at_check CHECK (starts_at >= created_at),
    CONSTRAINT pledges_period_check CHECK (period >= 0),
    CONSTRAINT pledges_next_charge_at_check
        CHECK ((next_charge_at IS NOT NULL) = (status = 'active')),
    CONSTRAINT pledges_cancelled_at_check
        CHECK ((cancelled_at IS NOT NULL) = (status = 'cancelled')),
    -- Without a person there is nobody to charge, so the pledge must be cancelled.
    CONSTRAINT pledges_profile_id_check CHECK (
        profile_id IS NOT NULL OR (status = 'cancelled' AND payment_method_id IS NULL))
);
COMMENT ON TABLE pledges IS
    'Pledges: donations that a person repeats in each period until they are cancelled. The person sees, pauses, resumes and cancels them; amount, period and target never change.';
COMMENT ON COLUMN pledges.profile_id IS
    'The person who pledged; NULL after the account is deleted, which also cancels the pledge.';
COMMENT ON COLUMN pledges.space_id IS
    'The target''s space, set by a trigger; no foreign key, so that it outlives the space.';
COMMENT ON COLUMN pledges.starts_at IS
    'The beginning of period 0. Later periods begin on the same day of the month.';
COMMENT ON COLUMN pledges.period IS 'The number of the next period to be charged.';
COMMENT ON COLUMN pledges.next_charge_at IS
    'The beginning of that period, set by a trigger; NULL if nothing will be charged.';
COMMENT ON COLUMN pledges.obstacle IS
    'The reason for which the last claim did not charge the pledge: amount (a trillion or more), payment_method, payer, target, or target_gone, which cancels it. NULL after a charge.';
SELECT community_core.create_value_rules('pledges',
    '{"amount": "finite", "currency": "currency", "starts_at": "finite"}', quota => 'payments',
    checks => '{"pledges_currency_check": "currency must be a currency code of ISO 4217, such as EUR",
                "pledges_amount_check": "amount must be more than 0, with no more decimals than its currency has",
                "pledges_starts_at_check": "starts_at must not be in the past"}');
CREATE INDEX pledges_profile_id_idx ON pledges (profile_id);
CREATE INDEX pledges_target_id_idx ON pledges (target_type, target_id);
CREATE INDEX pledges_payment_method_id_idx ON pledges (payment_method_id, profile_id);
CREATE INDEX pledges_next_charge_at_idx ON pledges (next_charge_at) WHERE status = 'active';

CREATE POLICY pledges_select_own ON pledges
    FOR SELECT TO authenticated USING (profile_id = (SELECT auth.uid()));
CREATE POLICY pledges_insert_own ON pledges
    FOR INSERT TO authenticated
    WITH CHECK ((profile_id = (SELECT auth.uid())
                 OR community_core.refuse_other_person(tableoid, 'profile_id'))
                AND (NOT (SELECT is_site_banned()) OR refuse_banned(tableoid)));
CREATE POLICY pledges_update_own ON pledges
    FOR UPDATE TO authenticated USING (profile_id = (SELECT auth.uid()))
    WITH CHECK (profile_id = (SELECT auth.uid()));
SELECT community_core.protect_columns('pledges', maintained => '{obstacle,updated_at}',
    immutable => '{profile_id,target_type,target_id,interval,amount,currency,donor_covers_fees,starts_at}',
    server => '{space_id,period,next_charge_at,cancelled_at,created_at}', initial => '{status}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON pledges FOR EACH ROW EXECUTE FUNCTION provide_profile_of_row('profile_id');

CREATE OR REPLACE FUNCTION keep_pledge() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_OP = 'UPDATE' THEN
        IF NEW.profile_id IS NULL AND OLD.profile_id IS NOT NULL THEN
            NEW.status := 'cancelled';
            -- Without the person nothing ties the method to the pledge, not even its foreign key.
            NEW.payment_method_id := NULL;
        ELSIF OLD.status = 'cancelled' AND NEW.status <> 'cancelled' THEN
            RAISE EXCEPTION 'pledge % is cancelled', OLD.id
                USING ERRCODE = 'check_violation', HINT = 'Make a new pledge.';
        END IF;
        IF (NEW.id, NEW.target_type, NEW.target_id, NEW.space_id, NEW.interval, NEW.amount, NEW.currency,
            NEW.donor_covers_fees, NEW.starts_at, NEW.created_at)
           IS DISTINCT FROM (OLD.id, OLD.target_type, OLD.target_id, OLD.space_id, OLD.interval, OLD.amount, OLD.currency,
            OLD.donor_covers_fees, OLD.starts_at, OLD.created_at)
           OR (NEW.profile_id <> OLD.profile_id) OR (OLD.profile_id IS NULL AND NEW.profile_id IS NOT NULL)
           OR NEW.period < OLD.period THEN
            RAISE EXCEPTION 'pledge % cannot be changed', OLD.id
                USING ERRCODE = 'check_violation', HINT = 'Cancel it and create a new one.';
        END IF;
        -- Periods that passed during the pause are not charged.
        IF OLD.status = 'paused' AND NEW.status = 'active' THEN
            WHILE @schema@.period_start(NEW.starts_at, NEW.interval, NEW.period) < now() LOOP
                NEW.period := NEW.period + 1;
            END LOOP;
        END IF;
        NEW.cancelled_at := CASE WHEN NEW.status = 'cancelled' THEN coalesce(OLD.cancelled_at, now()) END;
    ELSE
        -- An upsert by the server keeps the period of the existing pledge.
        SELECT p.period INTO NEW.period FROM @schema@.pledges p WHERE p.id = NEW.id AND community_core.is_service();
        NEW.period := coalesce(NEW.period, 0);
        -- An imported pledge is not charged before its next_charge_at. Without a start of its own, it starts then.
        IF NOT FOUND AND isfinite(NEW.next_charge_at) AND isfinite(NEW.starts_at) THEN
            NEW.starts_at := CASE NEW.starts_at WHEN now() THEN greatest(NEW.next_charge_at, NEW.created_at) ELSE NEW.starts_at END;
            WHILE @schema@.period_start(NEW.starts_at, NEW.interval, NEW.period) < NEW.next_charge_at LOOP
                NEW.period := NEW.period + 1;
            END LOOP;
        END IF;
        NEW.cancelled_at := CASE WHEN NEW.status = 'cancelled' THEN coalesce(NEW.cancelled_at, now()) END;
    END IF;
    NEW.next_charge_at := CASE WHEN NEW.status = 'active'
                               THEN @schema@.period_start(NEW.starts_at, NEW.interval, NEW.period) END;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_pledge() IS
    'Trigger: sets next_charge_at and cancelled_at, and refuses changes of the pledged amount, period and target (23514). A resumed pledge continues with the next period.';
CREATE OR REPLACE TRIGGER pledges_check_target
    BEFORE INSERT ON pledges FOR EACH ROW EXECUTE FUNCTION check_money_target();
CREATE OR REPLACE TRIGGER pledges_check_standing
    AFTER INSERT ON pledges FOR EACH ROW WHEN (NEW.status <> 'cancelled')
    EXECUTE FUNCTION @private@.check_standing('profile_id');
CREATE OR REPLACE TRIGGER pledges_keep
    BEFORE INSERT OR UPDATE ON pledges FOR EACH ROW EXECUTE FUNCTION keep_pledge();
CREATE OR REPLACE TRIGGER pledges_bar_card_numbers
    BEFORE INSERT OR UPDATE ON pledges FOR EACH ROW EXECUTE FUNCTION refuse_card_numbers();
CREATE OR REPLACE TRIGGER pledges_exact_times
    BEFORE UPDATE OF starts_at, created_at ON pledges FOR EACH ROW
    EXECUTE FUNCTION keep_exact_times('starts_at', 'created_at');
