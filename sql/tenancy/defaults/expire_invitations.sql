-- Trigger: retention_delete_expires_at ON organization_invitations
SELECT community_core.create_retention_policy('organization_invitations', 'expires_at', '90 days',
    'delete');
