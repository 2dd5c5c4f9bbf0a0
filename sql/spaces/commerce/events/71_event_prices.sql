-- Prices of tickets: ticket types with a price and a capacity each, and coupons.

CREATE TABLE event_ticket_types (
    id           uuid           NOT NULL DEFAULT gen_random_uuid(),
    event_id     uuid           NOT NULL,
    name         text           NOT NULL,
    description  text           NOT NULL DEFAULT '',
    price        numeric(20, 4) NOT NULL DEFAULT 0,
    capacity     int,
    places_taken int            NOT NULL DEFAULT 0,
    created_at   timestamptz    NOT NULL DEFAULT now(),
    CONSTRAINT event_ticket_types_pkey PRIMARY KEY (id),
    -- The target of a foreign key that ensures that a ticket's type belongs to the ticket's event.
    CONSTRAINT event_ticket_types_event_id_id_key UNIQUE (event_id, id),
    CONSTRAINT event_ticket_types_event_id_name_key UNIQUE (event_id, name),
    CONSTRAINT event_ticket_types_event_id_fkey
        FOREIGN KEY (event_id) REFERENCES events (id) ON DELETE CASCADE,
    CONSTRAINT event_ticket_types_name_check CHECK (@private@.is_visible_text(name, 50)),
    CONSTRAINT event_ticket_types_description_check CHECK (char_length(description) <= 1000),
    CONSTRAINT event_ticket_types_price_check CHECK (price >= 0),
    CONSTRAINT event_ticket_types_capacity_check CHECK (capacity > 0),
    CONSTRAINT event_ticket_types_places_taken_check CHECK (places_taken <= capacity)
);
COMMENT ON TABLE event_ticket_types IS
    'Kinds of tickets of an event, each with its price and number. An event without any has one price. Read by the readers of the event, written by moderators.';
COMMENT ON COLUMN event_ticket_types.price IS 'In the currency of the event.';
COMMENT ON COLUMN event_ticket_types.capacity IS
    'The number of tickets of this type; NULL: limited by the event''s capacity only.';
COMMENT ON COLUMN event_ticket_types.places_taken IS
    'The number of tickets of this type that are held or booked, maintained by a counter. It cannot exceed capacity.';
SELECT community_core.create_value_rules('event_ticket_types',
    '{"name": "name 50", "description": "text 1000", "price": "finite"}',
    checks => '{"event_ticket_types_places_taken_check": "capacity must cover the places that are taken"}');

CREATE POLICY event_ticket_types_select_reader ON event_ticket_types
    FOR SELECT TO anon, authenticated
    USING (community_core.memoized('may_read_event(uuid)', event_id));
CREATE POLICY event_ticket_types_insert_moderator ON event_ticket_types
    FOR INSERT TO authenticated WITH CHECK (event_id = ANY (ARRAY(SELECT moderated_event_ids()))
                OR refuse_outsider(tableoid, 'event', event_id));
CREATE POLICY event_ticket_types_update_moderator ON event_ticket_types
    FOR UPDATE TO authenticated USING (event_id = ANY (ARRAY(SELECT moderated_event_ids())));
CREATE POLICY event_ticket_types_delete_moderator ON event_ticket_types
    FOR DELETE TO authenticated USING (event_id = ANY (ARRAY(SELECT moderated_event_ids())));
SELECT community_core.protect_columns('event_ticket_types', maintained => '{places_taken}',
    immutable => '{event_id}', server => '{created_at}');

CREATE OR REPLACE FUNCTION check_type_price() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    currency CONSTANT text := (SELECT e.currency FROM @schema@.events e WHERE e.id = NEW.event_id);
BEGIN
    IF NEW.price > 0 AND NOT coalesce(@schema@.fits_currency(NEW.price, currency), false) THEN
        RAISE EXCEPTION 'a ticket "%" cannot cost % %', NEW.name, NEW.price, coalesce(currency, 'without a currency')
            USING ERRCODE = 'check_violation', HINT = 'Give the event a currency, and the price no more decimals than that has.';
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION check_type_price() IS
    'Trigger: the price of a ticket type fits the currency of its event (23514).';
-- This is an AFTER trigger, so that row-level security rejects an outsider first. Its error would
-- reveal the event's currency.
CREATE OR REPLACE TRIGGER event_ticket_types_check_price
    AFTER INSERT OR UPDATE OF price ON event_ticket_types FOR EACH ROW
    EXECUTE FUNCTION check_type_price();

CREATE TABLE event_coupons (
    id              uuid           NOT NULL DEFAULT gen_random_uuid(),
    event_id        uuid           NOT NULL,
    code            text           NOT NULL,
    discount_type   text           NOT NULL,
    discount_value  numeric(20, 4) NOT NULL,
    max_redemptions int,
    redemptions     int            NOT NULL DEFAULT 0,
    expires_at      timestamptz,
    created_at      timestamptz    NOT NULL DEFAULT now(),
    CONSTRAINT event_coupons_pkey PRIMARY KEY (id),
    -- The target of a foreign key that ensures that a ticket's coupon belongs to the ticket's
    -- event.
    CONSTRAINT event_coupons_event_id_id_key UNIQUE (event_id, id),
    CONSTRAINT event_coupons_event_id_fkey
        FOREIGN KEY (event_id) REFERENCES events (id) ON DELETE CASCADE,
    CONSTRAINT event_coupons_code_check CHECK (char_length(code) BETWEEN 1 AND 40),
    CONSTRAINT event_coupons_discount_type_check CHECK (discount_type IN ('percent', 'amount')),
    CONSTRAINT event_coupons_discount_value_check CHECK (
        discount_value > 0 AND (discount_type <> 'percent' OR discount_value <= 100)),
    CONSTRAINT event_coupons_max_redemptions_check CHECK (max_redemptions > 0),
    CONSTRAINT event_coupons_redemptions_check CHECK (redemptions <= max_redemptions)
);
COMMENT ON TABLE event_coupons IS 'Discounts by code, seen by the moderators of the space alone.';
COMMENT ON COLUMN event_coupons.code IS 'The code that a buyer enters. It is case-insensitive.';
COMMENT ON COLUMN event_coupons.discount_value IS
    'Percent of the price, or an amount in the currency of the event.';
COMMENT ON COLUMN event_coupons.redemptions IS
    'The number of unpaid and booked tickets that use the coupon, maintained by a counter. It cannot exceed max_redemptions. Cancelled tickets do not count.';
SELECT community_core.create_value_rules('event_coupons',
    '{"code": "code 40", "discount_value": "finite", "expires_at": "finite"}',
    checks => '{"event_coupons_code_check": "code must have 1 to 40 characters",
                "event_coupons_discount_value_check": "discount_value must be more than 0, and at most 100 for a percentage",
                "event_coupons_redemptions_check": "max_redemptions must cover the redemptions so far"}');
CREATE UNIQUE INDEX event_coupons_event_id_code_idx ON event_coupons (event_id, lower(code));
-- ON CONFLICT (event_id, code) cannot use the index above.
CREATE UNIQUE INDEX event_coupons_event_id_code_exact_idx ON event_coupons (event_id, code);

CREATE POLICY event_coupons_select_moderator ON event_coupons
    FOR SELECT TO authenticated USING (event_id = ANY (ARRAY(SELECT moderated_event_ids())));
CREATE POLICY event_coupons_insert_moderator ON event_coupons
    FOR INSERT TO authenticated WITH CHECK (event_id = ANY (ARRAY(SELECT moderated_event_ids()))
                OR refuse_outsider(tableoid, 'event', event_id));
CREATE POLICY event_coupons_update_moderator ON event_coupons
    FOR UPDATE TO authenticated USING (event_id = ANY (ARRAY(SELECT moderated_event_ids())));
CREATE POLICY event_coupons_delete_moderator ON event_coupons
    FOR DELETE TO authenticated USING (event_id = ANY (ARRAY(SELECT moderated_event_ids())));
SELECT community_core.protect_columns('event_coupons', maintained => '{redemptions}',
    immutable => '{event_id,code,discount_type,discount_value}', server => '{created_at}');

CREATE OR REPLACE FUNCTION discounted_price(price numeric, currency text, discount_type text,
                                            discount_value numeric)
RETURNS numeric
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN CASE WHEN discount_type IS NULL THEN price
                ELSE GREATEST(0, round(price - CASE discount_type WHEN 'percent' THEN price * discount_value / 100
                                                                  ELSE discount_value END,
                                       coalesce(@schema@.currency_decimals(community_core.clean_value('currency', currency)), 2))) END;
END;
$$;
COMMENT ON FUNCTION discounted_price(numeric, text, text, numeric) IS
$$Returns a price less a discount, rounded to the decimals of its currency and never below 0.
Arguments:
- price: The full price.
- currency: The currency, as a code of ISO 4217.
- discount_type: `percent` or `amount`. NULL means no discount.
- discount_value: The percentage or the amount to subtract.
Errors: None.
Example:
-- As a guest:
SELECT discounted_price(20, 'EUR', 'percent', 15);$$;
GRANT EXECUTE ON FUNCTION discounted_price(numeric, text, text, numeric)
    TO anon, authenticated, service_role;
