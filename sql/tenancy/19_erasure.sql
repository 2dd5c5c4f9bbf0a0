-- Deletes the invitations of a person who leaves, and prepares their retention.

CREATE OR REPLACE FUNCTION forget_invitations() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM @schema@.organization_invitations i WHERE i.accepted_by = OLD.id OR (i.invited_by = OLD.id AND i.accepted_at IS NULL);
    DELETE FROM @schema@.organization_invitations i USING @schema@.known_addresses(OLD.id) a
    WHERE lower(i.email) = a.address AND i.created_at <= a.until AND i.accepted_by IS NULL;
    RETURN OLD;
END
$$;
COMMENT ON FUNCTION forget_invitations() IS
    'Trigger function of auth.users: deletes the invitations that the account accepted, those to its confirmed addresses, and the open ones that it sent.';
CREATE OR REPLACE TRIGGER "@schema:raw@_forget_invitations"
    BEFORE DELETE ON auth.users FOR EACH ROW EXECUTE FUNCTION forget_invitations();

CREATE INDEX organization_invitations_expires_at_idx ON organization_invitations (expires_at);

-- Creates retention_log by adding a policy and dropping it again, which leaves the log in place.
-- The module always has that table, although the policy that expires invitations is optional.
SELECT community_core.drop_retention_policy('organization_invitations',
    community_core.create_retention_policy('organization_invitations', 'created_at', '100 years',
                                           'delete', log => 'retention_log'))
WHERE NOT community_core.has_retention_policy('organization_invitations', 'delete_created_at');
