-- Revenue from customers, and the totals that it gives each customer.

CREATE TABLE revenue (
    id              uuid          NOT NULL DEFAULT gen_random_uuid(),
    organization_id uuid          NOT NULL DEFAULT current_organization_id(),
    customer_id     uuid,
    amount          numeric(12,2) NOT NULL,
    date            date          NOT NULL,
    category        text,
    description     text,
    created_at      timestamptz   NOT NULL DEFAULT now(),
    CONSTRAINT revenue_pkey PRIMARY KEY (id),
    CONSTRAINT revenue_organization_id_fkey
        FOREIGN KEY (organization_id) REFERENCES organizations (id) ON DELETE CASCADE,
    CONSTRAINT revenue_customer_id_fkey
        FOREIGN KEY (customer_id, organization_id) REFERENCES customers (id, organization_id)
        ON DELETE SET NULL (customer_id)
);
COMMENT ON TABLE revenue IS
    'Revenue of an organization, optionally linked to one of its customers. Members read it, and admins write it.';
COMMENT ON COLUMN revenue.amount IS 'In the organization''s own currency; below zero for a refund.';
SELECT community_core.create_value_rules('revenue',
    '{"amount": "finite", "date": "finite", "category": "name", "description": "text 100000"}');
CREATE INDEX idx_revenue_org_id ON revenue (organization_id, created_at DESC);
CREATE INDEX idx_revenue_date ON revenue (organization_id, date DESC);
CREATE INDEX revenue_customer_id_idx ON revenue (customer_id, organization_id, date);

CREATE POLICY revenue_select_people ON revenue
    FOR SELECT TO authenticated USING (organization_id = (SELECT current_organization_id()));
CREATE POLICY revenue_insert_admins ON revenue
    FOR INSERT TO authenticated
    WITH CHECK (organization_id = (SELECT administered_organization_id())
                OR community_core.refuse(tableoid,
                                         'you are not working as an admin of '
                                             || coalesce('organization ' || organization_id,
                                                         'an organization'),
                                         'Switch to the organization, or ask one of its admins.'));
CREATE POLICY revenue_update_admins ON revenue
    FOR UPDATE TO authenticated
    USING (organization_id = (SELECT administered_organization_id()))
    WITH CHECK (organization_id = (SELECT administered_organization_id()));
CREATE POLICY revenue_delete_admins ON revenue
    FOR DELETE TO authenticated USING (organization_id = (SELECT administered_organization_id()));
SELECT community_core.protect_columns('revenue', immutable => '{organization_id}',
    server => '{created_at}');

SELECT community_core.create_sum('@schema@.revenue', 'customer_id', 'amount',
                                 '@schema@.customers', 'total_revenue');

-- The counter engine locks the customers first, in the order of their keys, because its triggers
-- sort before this one.
CREATE OR REPLACE FUNCTION keep_last_purchase_date() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    touched uuid[];
BEGIN
    IF TG_OP = 'INSERT' THEN
        touched := ARRAY(SELECT DISTINCT n.customer_id FROM new_rows n WHERE n.amount > 0);
    ELSIF TG_OP = 'DELETE' THEN
        touched := ARRAY(SELECT DISTINCT o.customer_id FROM old_rows o WHERE o.amount > 0);
    ELSE
        touched := ARRAY(SELECT r.customer_id FROM (TABLE old_rows EXCEPT TABLE new_rows) AS r
                         UNION SELECT r.customer_id FROM (TABLE new_rows EXCEPT TABLE old_rows) AS r);
    END IF;
    -- Locked first and read afterwards, so that what a concurrent transaction committed is seen.
    PERFORM FROM @schema@.customers c WHERE c.id = ANY (touched)
    ORDER BY c.id FOR NO KEY UPDATE;
    -- An adopted table of customers can be closed to the seller.
    BEGIN
        UPDATE @schema@.customers c SET last_purchase_date = newest.midnight
        FROM @schema@.customers k CROSS JOIN LATERAL (
            SELECT max(r.date)::timestamp AT TIME ZONE 'UTC' AS midnight FROM @schema@.revenue r
            WHERE r.customer_id = k.id AND r.organization_id = k.organization_id AND r.amount > 0
        ) AS newest
        WHERE k.id = ANY (touched) AND c.id = k.id
          AND c.last_purchase_date IS DISTINCT FROM newest.midnight;
    EXCEPTION WHEN integrity_constraint_violation THEN @raise_without_row@;
    END;
    RETURN NULL;
END
$$;
COMMENT ON FUNCTION keep_last_purchase_date() IS
    'Trigger function of revenue: last_purchase_date of the customers is that of their newest revenue above zero.';
CREATE OR REPLACE TRIGGER revenue_keep_last_purchase_date_on_insert
    AFTER INSERT ON revenue REFERENCING NEW TABLE AS new_rows
    FOR EACH STATEMENT EXECUTE FUNCTION keep_last_purchase_date();
CREATE OR REPLACE TRIGGER revenue_keep_last_purchase_date_on_update
    AFTER UPDATE ON revenue REFERENCING OLD TABLE AS old_rows NEW TABLE AS new_rows
    FOR EACH STATEMENT EXECUTE FUNCTION keep_last_purchase_date();
CREATE OR REPLACE TRIGGER revenue_keep_last_purchase_date_on_delete
    AFTER DELETE ON revenue REFERENCING OLD TABLE AS old_rows
    FOR EACH STATEMENT EXECUTE FUNCTION keep_last_purchase_date();
