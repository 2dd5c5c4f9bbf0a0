-- customers.last_purchase_date is computed from revenue, but an admin or the server can also import
-- it with a customer, without the sales. A sale never lowers the column below that date.

CREATE TABLE @private@.imported_purchase_dates (
    customer_id  uuid        NOT NULL,
    purchased_at timestamptz NOT NULL,
    CONSTRAINT imported_purchase_dates_pkey PRIMARY KEY (customer_id),
    CONSTRAINT imported_purchase_dates_customer_id_fkey
        FOREIGN KEY (customer_id) REFERENCES customers (id) ON UPDATE CASCADE ON DELETE CASCADE
);
COMMENT ON TABLE @private@.imported_purchase_dates IS
    'The values of customers.last_purchase_date that were later than all sales of their customer.';

CREATE OR REPLACE FUNCTION @private@.record_purchase_date(person uuid, bought timestamptz)
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @private@.imported_purchase_dates (customer_id, purchased_at)
    SELECT person, bought WHERE bought IS NOT NULL AND NOT EXISTS (
        SELECT FROM @schema@.revenue r
        WHERE r.customer_id = person AND r.amount > 0 AND r.date::timestamp AT TIME ZONE 'UTC' >= bought)
    ON CONFLICT DO NOTHING;
END
$$;
COMMENT ON FUNCTION @private@.record_purchase_date(uuid, timestamptz) IS
    'Internal. Adds the date of a customer to imported_purchase_dates, unless a sale is at least as late. Volatile.';

CREATE OR REPLACE FUNCTION @private@.restore_purchase_date() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    SELECT greatest(NEW.last_purchase_date, max(i.purchased_at)) INTO NEW.last_purchase_date
    FROM @private@.imported_purchase_dates i WHERE i.customer_id = OLD.id;
    RETURN NEW;
END
$$;
COMMENT ON FUNCTION @private@.restore_purchase_date() IS
    'Internal. Trigger: last_purchase_date does not fall below the imported date.';
-- Triggers fire in the order of their names: keep, note, restore.
CREATE OR REPLACE TRIGGER customers_restore_purchase_date
    BEFORE UPDATE OF last_purchase_date ON customers
    FOR EACH ROW WHEN (NEW.last_purchase_date IS NULL OR NEW.last_purchase_date < OLD.last_purchase_date)
    EXECUTE FUNCTION @private@.restore_purchase_date();

-- The rollup recounts an adopted table. So its dates are recorded first, and the trigger that lets a
-- recount replace them is created afterwards.
SELECT count(@private@.record_purchase_date(c.id, c.last_purchase_date))
FROM customers c WHERE c.last_purchase_date IS NOT NULL;
-- total_revenue has the same key, so a sale updates its customer once, and the log gets one entry.
SELECT community_core.create_rollup('@schema@.customers', 'last_purchase_date',
    $$max(date::timestamp AT TIME ZONE 'UTC')$$, '@schema@.revenue',
    child_key => '{customer_id}', parent_key => '{id}', filter => 'amount > 0', protect => false);

-- An ORM that saves a customer as it was before the last sale must not take the date back, so only
-- the owner, as whom the rollup runs, changes it.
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

-- protect_columns has no list for a column that admins write in an INSERT only. A policy of the
-- application may let other members insert customers, and they get the defaults.
CREATE OR REPLACE FUNCTION @private@.keep_customer_dates() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    is_admin boolean;
BEGIN
    IF pg_has_role('service_role', 'USAGE') OR pg_has_role((SELECT c.relowner FROM pg_class c WHERE c.oid = TG_RELID), 'USAGE') THEN
        RETURN NEW;
    ELSIF TG_OP = 'UPDATE' THEN
        NEW.created_at := OLD.created_at;
        RETURN NEW;
    END IF;

    IF has_function_privilege($name$@schema@.administered_organization_id()$name$, 'EXECUTE') THEN
        is_admin := NEW.organization_id = @schema@.administered_organization_id();
    END IF;
    NEW.created_at := coalesce(CASE WHEN is_admin THEN NEW.created_at END, now());
    NEW.last_purchase_date := CASE WHEN is_admin THEN NEW.last_purchase_date END;
    RETURN NEW;
END
$$;
COMMENT ON FUNCTION @private@.keep_customer_dates() IS
    'Internal. Trigger: ignores a client''s created_at and last_purchase_date, except in an admin''s INSERT.';
CREATE OR REPLACE TRIGGER customers_import_dates BEFORE INSERT ON customers
    FOR EACH ROW WHEN (NEW.created_at IS DISTINCT FROM now() OR NEW.last_purchase_date IS NOT NULL)
    EXECUTE FUNCTION @private@.keep_customer_dates();
CREATE OR REPLACE TRIGGER customers_keep_created_at BEFORE UPDATE ON customers
    FOR EACH ROW WHEN (NEW.created_at IS DISTINCT FROM OLD.created_at)
    EXECUTE FUNCTION @private@.keep_customer_dates();

CREATE OR REPLACE FUNCTION @private@.note_purchase_date() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM @private@.imported_purchase_dates i WHERE i.customer_id = OLD.id;
    PERFORM @private@.record_purchase_date(coalesce(OLD.id, NEW.id), NEW.last_purchase_date);
    RETURN NEW;
END
$$;
COMMENT ON FUNCTION @private@.note_purchase_date() IS
    'Internal. Trigger: the written last_purchase_date becomes the imported date.';
CREATE OR REPLACE TRIGGER customers_import_purchase_date AFTER INSERT ON customers
    FOR EACH ROW WHEN (NEW.last_purchase_date IS NOT NULL)
    EXECUTE FUNCTION @private@.note_purchase_date();
-- A sale updates its customer from a trigger. An UPDATE at depth 0 is the owner's own, or that of
-- recount_counters, and either may replace an imported date.
CREATE OR REPLACE TRIGGER customers_note_purchase_date
    BEFORE UPDATE OF last_purchase_date ON customers
    FOR EACH ROW WHEN (pg_trigger_depth() = 0 AND NEW.last_purchase_date IS DISTINCT FROM OLD.last_purchase_date)
    EXECUTE FUNCTION @private@.note_purchase_date();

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
