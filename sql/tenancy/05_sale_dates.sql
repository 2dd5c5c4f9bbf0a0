-- customers.last_purchase_date is computed from revenue, but the server can also import it with a
-- customer whose sales it does not import.

-- protect_columns lets service_role write the column. An ORM that saves a customer as it was before
-- the last sale must not take the date back, so only the owner, as whom the rollup runs, changes it.
CREATE OR REPLACE FUNCTION @private@.keep_purchase_date() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT pg_has_role((SELECT c.relowner FROM pg_class c WHERE c.oid = TG_RELID), 'USAGE') THEN
        NEW.last_purchase_date := OLD.last_purchase_date;
    END IF;
    RETURN NEW;
END
$$;
COMMENT ON FUNCTION @private@.keep_purchase_date() IS
    'Internal. Trigger: ignores the last_purchase_date in a client''s UPDATE.';
CREATE OR REPLACE TRIGGER customers_keep_purchase_date
    BEFORE UPDATE ON customers
    FOR EACH ROW WHEN (NEW.last_purchase_date IS DISTINCT FROM OLD.last_purchase_date)
    EXECUTE FUNCTION @private@.keep_purchase_date();

-- Sales may have been loaded while the triggers were missing. A recount would also overwrite the
-- imported dates, so this only moves dates forward.
CREATE OR REPLACE FUNCTION @private@.advance_purchase_dates() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    LOCK TABLE @schema@.revenue IN SHARE ROW EXCLUSIVE MODE;
    UPDATE @schema@.customers c SET last_purchase_date = latest.sold_at
    FROM (SELECT r.customer_id, max(r.date)::timestamp AT TIME ZONE 'UTC' AS sold_at
          FROM @schema@.revenue r WHERE r.amount > 0 GROUP BY r.customer_id) AS latest
    WHERE c.id = latest.customer_id AND coalesce(c.last_purchase_date < latest.sold_at, true);
END
$$;
COMMENT ON FUNCTION @private@.advance_purchase_dates() IS
    'Internal. Corrects each last_purchase_date that is NULL or earlier than the latest sale. Volatile.';
-- The installer runs this only in a repair that restores the rollup triggers of revenue.
SELECT @private@.advance_purchase_dates();
