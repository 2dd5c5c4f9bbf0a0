-- Idempotency keys for the payment provider, shared by donations and payouts. A repeated request is
-- safe only while the provider remembers its key.

CREATE OR REPLACE FUNCTION provider_key_expiry(first_sent_at timestamptz) RETURNS timestamptz
LANGUAGE sql STABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $$
    SELECT coalesce(first_sent_at + interval '24 hours', 'infinity');
$$;
COMMENT ON FUNCTION provider_key_expiry(timestamptz) IS
    'Returns the time from which Stripe may have forgotten an idempotency key; infinity for an unused key. Stable. For the queues of payments.';

CREATE OR REPLACE FUNCTION start_provider_key() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.provider_key := coalesce(NEW.provider_key, NEW.idempotency_key, NEW.id::text);
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION start_provider_key() IS
    'Trigger: provider_key starts as idempotency_key, or as the id of a row without one.';
