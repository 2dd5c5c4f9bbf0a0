-- A user has one row in entitlements. A gift, which is a row whose source is not stripe, has priority
-- over a paid subscription until it expires, loses both flags or is deleted.

CREATE INDEX entitlements_gift_expires_idx ON entitlements (expires_at) WHERE source <> 'stripe';

CREATE OR REPLACE FUNCTION @private@.follow_ended_gift() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- The statement that ends a gift may also set its source to stripe.
    IF OLD.source <> 'stripe' OR NEW.source <> 'stripe' THEN
        PERFORM @private@.entitle(s.*) FROM @schema@.subscriptions s JOIN @schema@.users u ON u.id = s.user_id
        WHERE s.user_id IN (OLD.user_id, NEW.user_id) AND u.deleted_at IS NULL AND @private@.paid_until(s.*) > now();
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.follow_ended_gift() IS
    'Internal. Trigger: a paid subscription replaces a gift that a statement has ended.';
-- The names sort after that of the trigger which logs the end of the gift.
CREATE OR REPLACE TRIGGER entitlements_replace_ended_gift AFTER INSERT OR UPDATE ON entitlements
    FOR EACH ROW WHEN (NEW.expires_at <= now() OR NOT (NEW.eligible_to_participate OR NEW.eligible_to_initiate))
    EXECUTE FUNCTION @private@.follow_ended_gift();
CREATE OR REPLACE TRIGGER entitlements_replace_deleted_gift AFTER DELETE ON entitlements
    FOR EACH ROW EXECUTE FUNCTION @private@.follow_ended_gift();

-- No trigger sees a gift expire, or end in a bulk load. The CASE keeps the planner from calling
-- paid_until for every subscription.
CREATE OR REPLACE FUNCTION entitle_subscribers() RETURNS bigint
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT @private@.run_step('apply subscriptions',
        $step$SELECT @private@.entitle(s.*) FROM @schema@.subscriptions s WHERE s.id = ANY ($1)$step$,
        ARRAY(SELECT s.id FROM @schema@.subscriptions s LEFT JOIN @schema@.entitlements e ON e.user_id = s.user_id
              WHERE s.state IN ('trialing', 'active', 'past_due')
                AND CASE WHEN e.id IS NULL OR e.source <> 'stripe'
                              AND (e.expires_at <= now() OR NOT (e.eligible_to_participate OR e.eligible_to_initiate))
                         THEN @private@.paid_until(s.*) > now()
                              AND (SELECT u.deleted_at IS NULL FROM @schema@.users u WHERE u.id = s.user_id) END
              FOR NO KEY UPDATE OF s SKIP LOCKED), now())
$$;
COMMENT ON FUNCTION entitle_subscribers() IS
    'Internal. Entitles the paying subscribers who have an ended gift or no entitlement, and returns their number. Volatile. For maintain().';
