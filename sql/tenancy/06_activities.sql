-- Activities in an organization, or with one of its customers.

CREATE TABLE activities (
    id              uuid        NOT NULL DEFAULT gen_random_uuid(),
    organization_id uuid        NOT NULL DEFAULT @private@.default_organization_id(),
    type            text        NOT NULL,
    customer_id     uuid,
    metadata        jsonb       DEFAULT '{}',
    created_at      timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT activities_pkey PRIMARY KEY (id),
    CONSTRAINT activities_organization_id_fkey
        FOREIGN KEY (organization_id) REFERENCES organizations (id) ON DELETE CASCADE,
    CONSTRAINT activities_customer_id_fkey
        FOREIGN KEY (customer_id, organization_id) REFERENCES customers (id, organization_id)
        ON DELETE SET NULL (customer_id),
    CONSTRAINT activities_type_check
        CHECK (type IN ('signup', 'purchase', 'churn', 'login', 'export'))
);
COMMENT ON TABLE activities IS
    'Activities of an organization, optionally linked to one of its customers. Members read them, and admins write them.';
COMMENT ON COLUMN activities.created_at IS 'The time of the activity. An admin can set it, for example in an import.';
SELECT community_core.create_value_rules('activities',
    '{"metadata": "json 1000000", "created_at": "finite"}');
CREATE INDEX idx_activities_org_id ON activities (organization_id, created_at DESC);
CREATE INDEX idx_activities_type ON activities (organization_id, type, created_at DESC);
CREATE INDEX idx_activities_metadata ON activities USING gin (metadata);
CREATE INDEX activities_customer_id_idx ON activities (customer_id, organization_id);

CREATE POLICY activities_select_people ON activities
    FOR SELECT TO authenticated USING (organization_id = (SELECT current_organization_id()));
CREATE POLICY activities_insert_admins ON activities
    FOR INSERT TO authenticated
    WITH CHECK (organization_id = (SELECT administered_organization_id())
                OR community_core.refuse(tableoid,
                                         'you are not working as an admin of '
                                             || coalesce('organization ' || organization_id,
                                                         'an organization'),
                                         'Switch to the organization, or ask one of its admins.'));
CREATE POLICY activities_update_admins ON activities
    FOR UPDATE TO authenticated
    USING (organization_id = (SELECT administered_organization_id()))
    WITH CHECK (organization_id = (SELECT administered_organization_id()));
CREATE POLICY activities_delete_admins ON activities
    FOR DELETE TO authenticated USING (organization_id = (SELECT administered_organization_id()));
SELECT community_core.protect_columns('activities', immutable => '{organization_id}');

-- created_at is an activity's only date, so admins may set it. A client that saves a whole row does
-- not mean to change it: an upsert sends the default, and JavaScript truncates it to milliseconds.
CREATE OR REPLACE FUNCTION @private@.keep_activity_date() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NEW.created_at IS NULL OR NEW.created_at = date_trunc('milliseconds', OLD.created_at)
       OR (NEW.created_at = now() AND NOT community_core.is_service()) THEN
        NEW.created_at := coalesce(OLD.created_at, now());
    END IF;
    RETURN NEW;
END
$$;
COMMENT ON FUNCTION @private@.keep_activity_date() IS
    'Internal. Trigger: an activity keeps its date if a client sends NULL, the default, or the same time in milliseconds.';
CREATE OR REPLACE TRIGGER activities_keep_date
    BEFORE INSERT OR UPDATE OF created_at ON activities
    FOR EACH ROW EXECUTE FUNCTION @private@.keep_activity_date();
