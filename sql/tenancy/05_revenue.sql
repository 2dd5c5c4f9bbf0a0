-- Revenue from customers, and the totals that it gives each customer.

CREATE TABLE revenue (
    id              uuid          NOT NULL DEFAULT gen_random_uuid(),
    organization_id uuid          NOT NULL DEFAULT @private@.default_organization_id(),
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

SELECT community_core.create_rollup('@schema@.customers', 'total_revenue', 'sum(amount)', '@schema@.revenue',
    child_key => '{customer_id}', parent_key => '{id}');
CREATE INDEX revenue_last_purchase_idx
    ON revenue (customer_id, (date::timestamp AT TIME ZONE 'UTC')) WHERE amount > 0;
