-- The Stripe customers of each user. A checkout that names no customer creates another one for the
-- same person.

CREATE TABLE stripe_customers (
    id                 uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id            uuid        NOT NULL,
    stripe_customer_id text        NOT NULL,
    created_at         timestamptz NOT NULL DEFAULT now(),
    updated_at         timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT stripe_customers_pkey PRIMARY KEY (id),
    CONSTRAINT stripe_customers_user_uniq UNIQUE (user_id),
    CONSTRAINT stripe_customers_cust_uniq UNIQUE (stripe_customer_id),
    CONSTRAINT stripe_customers_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE
);
COMMENT ON TABLE stripe_customers IS 'The first Stripe customer of each user.';

CREATE TABLE additional_stripe_customers (
    id                 uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id            uuid        NOT NULL,
    stripe_customer_id text        NOT NULL,
    created_at         timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT additional_stripe_customers_pkey PRIMARY KEY (id),
    CONSTRAINT additional_stripe_customers_stripe_customer_id_key UNIQUE (stripe_customer_id),
    CONSTRAINT additional_stripe_customers_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE
);
COMMENT ON TABLE additional_stripe_customers IS
    'Further Stripe customers of users, whose subscriptions count too; see link_stripe_customer.';
CREATE INDEX additional_stripe_customers_user_id_idx ON additional_stripe_customers (user_id);

CREATE OR REPLACE VIEW @private@.all_stripe_customers WITH (security_invoker) AS
    SELECT c.user_id, c.stripe_customer_id::text FROM stripe_customers c
    UNION ALL
    SELECT a.user_id, a.stripe_customer_id FROM additional_stripe_customers a;
COMMENT ON VIEW @private@.all_stripe_customers IS 'Every Stripe customer with its user.';

CREATE OR REPLACE FUNCTION @private@.keep_customer_unique() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- No index spans both tables, so transactions that write different ones of them wait for each other here.
    IF TG_TABLE_NAME = 'stripe_customers' THEN
        PERFORM pg_advisory_xact_lock_shared(hashtextextended($name$@schema@.stripe_customers$name$, 0));
    ELSE
        PERFORM pg_advisory_xact_lock(hashtextextended($name$@schema@.stripe_customers$name$, 0));
    END IF;
    IF EXISTS (SELECT FROM @private@.all_stripe_customers c WHERE c.stripe_customer_id = NEW.stripe_customer_id AND c.user_id <> NEW.user_id) THEN
        RAISE EXCEPTION 'customer % belongs to another user', NEW.stripe_customer_id
            USING ERRCODE = 'unique_violation', HINT = 'Delete that link first.';
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.keep_customer_unique() IS
    'Internal. Trigger: refuses (23505) a customer that the other table gives to another user.';
CREATE OR REPLACE TRIGGER additional_stripe_customers_keep_unique
    AFTER INSERT OR UPDATE OF user_id, stripe_customer_id ON additional_stripe_customers
    FOR EACH ROW EXECUTE FUNCTION @private@.keep_customer_unique();
CREATE OR REPLACE TRIGGER stripe_customers_keep_unique
    AFTER INSERT OR UPDATE OF stripe_customer_id ON stripe_customers
    FOR EACH ROW EXECUTE FUNCTION @private@.keep_customer_unique();

CREATE OR REPLACE FUNCTION link_stripe_customer(user_id uuid, stripe_customer_id text) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
BEGIN
    INSERT INTO @schema@.stripe_customers (user_id, stripe_customer_id) VALUES (user_id, stripe_customer_id) ON CONFLICT DO NOTHING;
    INSERT INTO @schema@.additional_stripe_customers (user_id, stripe_customer_id)
    SELECT user_id, stripe_customer_id
    WHERE NOT EXISTS (SELECT FROM @private@.all_stripe_customers c WHERE c.stripe_customer_id = stripe_customer_id)
    ON CONFLICT DO NOTHING;
    IF NOT EXISTS (SELECT FROM @private@.all_stripe_customers c WHERE c.stripe_customer_id = stripe_customer_id AND c.user_id = user_id) THEN
        RAISE EXCEPTION 'customer % belongs to another user', stripe_customer_id
            USING ERRCODE = 'unique_violation', HINT = 'Delete that link first.';
    END IF;
    -- An event that another transaction is applying is left to that one, or to retry_stripe_events.
    PERFORM @schema@.ingest_stripe_event(w.stripe_event_id, w.event_type, w.payload)
    FROM (SELECT e.stripe_event_id, e.event_type, e.payload FROM @schema@.stripe_events e
          WHERE e.payload #>> '{data,object,customer}' = stripe_customer_id AND e.processed_at IS NULL
          ORDER BY e.received_at, e.id FOR NO KEY UPDATE SKIP LOCKED) AS w;
END;
$$;
COMMENT ON FUNCTION link_stripe_customer(uuid, text) IS
$$Links a Stripe customer to a user, and applies the customer's waiting events.

A user's first customer goes into `stripe_customers`, and further ones into `additional_stripe_customers`. A second call changes nothing.
If the customer belonged to another user before, its subscriptions move from that user to this one.
Arguments:
- user_id: The user, by the id in `users`.
- stripe_customer_id: Stripe's id of the customer.
Errors:
- 23503: The user does not exist.
- 23505: The customer belongs to another user.
Example:
-- As the service:
SELECT link_stripe_customer(:'ada', 'cus_1');
SELECT stripe_customer_id FROM stripe_customers;$$;
GRANT EXECUTE ON FUNCTION link_stripe_customer(uuid, text) TO service_role;
