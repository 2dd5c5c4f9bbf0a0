-- Customers of an organization. Deleted customers stay, with their revenue and activities, and
-- admins can restore them.

CREATE TABLE customers (
    id                 uuid          NOT NULL DEFAULT gen_random_uuid(),
    organization_id    uuid          NOT NULL DEFAULT @private@.default_organization_id(),
    name               text          NOT NULL,
    email              text,
    company            text,
    industry           text,
    total_revenue      numeric(12,2) NOT NULL DEFAULT 0,
    last_purchase_date timestamptz,
    status             text          NOT NULL,
    deleted_at         timestamptz,
    created_at         timestamptz   NOT NULL DEFAULT now(),
    updated_at         timestamptz   NOT NULL DEFAULT now(),
    CONSTRAINT customers_pkey PRIMARY KEY (id),
    CONSTRAINT customers_id_organization_id_key UNIQUE (id, organization_id),
    CONSTRAINT customers_organization_id_fkey
        FOREIGN KEY (organization_id) REFERENCES organizations (id) ON DELETE CASCADE,
    CONSTRAINT customers_status_check CHECK (status IN ('active', 'inactive', 'churned'))
);
COMMENT ON TABLE customers IS
    'Customers of an organization. Its people read those that are not deleted; its admins write them.';
COMMENT ON COLUMN customers.total_revenue IS
    'The sum of its revenue. Maintained by the counter engine.';
COMMENT ON COLUMN customers.last_purchase_date IS
    'The date of the customer''s latest revenue with a positive amount, at midnight UTC. Maintained by the counter engine. An admin or the service role can import a date in an INSERT, which only a later sale replaces.';
COMMENT ON COLUMN customers.deleted_at IS
    'The time of the soft deletion, or NULL. Only admins see a deleted customer. Written by admins, or by delete_customer and restore_customer.';
SELECT community_core.create_value_rules('customers',
    '{"name": "name", "email": "email", "company": "name", "industry": "name", "deleted_at": "finite",
      "last_purchase_date": "finite", "created_at": "finite"}');
CREATE INDEX idx_customers_org_id ON customers (organization_id, created_at DESC);
CREATE INDEX idx_customers_status ON customers (organization_id, status) WHERE deleted_at IS NULL;

CREATE POLICY customers_select_people ON customers
    FOR SELECT TO authenticated
    USING (organization_id = (SELECT current_organization_id())
           AND (deleted_at IS NULL OR deleted_at > now()
                OR organization_id = (SELECT administered_organization_id())));
CREATE POLICY customers_insert_admins ON customers
    FOR INSERT TO authenticated
    WITH CHECK (organization_id = (SELECT administered_organization_id())
                OR community_core.refuse(tableoid,
                                         'you are not working as an admin of '
                                             || coalesce('organization ' || organization_id,
                                                         'an organization'),
                                         'Switch to the organization, or ask one of its admins.'));
CREATE POLICY customers_update_admins ON customers
    FOR UPDATE TO authenticated
    USING (organization_id = (SELECT administered_organization_id()))
    WITH CHECK (organization_id = (SELECT administered_organization_id()));
CREATE POLICY customers_delete_admins ON customers
    FOR DELETE TO authenticated USING (organization_id = (SELECT administered_organization_id()));
-- 05_sale_dates.sql protects created_at and last_purchase_date.
SELECT community_core.protect_columns('customers',
    maintained => '{total_revenue, updated_at}',
    immutable => '{organization_id}');

CREATE OR REPLACE FUNCTION delete_customer(customer_id uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.customers c SET deleted_at = now()
    WHERE c.id = customer_id AND (c.deleted_at IS NULL OR c.deleted_at > now());
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no customer "%" that you may delete', customer_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Admins delete customers of their organization, each once.';
    END IF;
END
$$;
COMMENT ON FUNCTION delete_customer(uuid) IS
$$Hides a customer from everybody but admins and the service.

The customer's revenue and activities stay.
Arguments:
- customer_id: The customer.
Errors:
- 42501: The customer does not exist or is already deleted, or the caller is neither its organization's admin nor the service.
Example:
-- As Ada:
SELECT delete_customer(:'customer');
SELECT name, deleted_at IS NOT NULL AS is_deleted FROM customers;$$;

CREATE OR REPLACE FUNCTION restore_customer(customer_id uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.customers c SET deleted_at = NULL WHERE c.id = customer_id AND c.deleted_at IS NOT NULL;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no deleted customer "%" that you may restore', customer_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Admins restore customers of their organization.';
    END IF;
END
$$;
COMMENT ON FUNCTION restore_customer(uuid) IS
$$Shows a deleted customer again.
Arguments:
- customer_id: The customer.
Errors:
- 42501: There is no such deleted customer, or the caller is neither its organization's admin nor the service.
Example:
-- As Ada:
SELECT delete_customer(:'customer');
SELECT restore_customer(:'customer');
SELECT name, deleted_at FROM customers;$$;
GRANT EXECUTE ON FUNCTION delete_customer(uuid), restore_customer(uuid)
    TO authenticated, service_role;
