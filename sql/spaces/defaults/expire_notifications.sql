-- Trigger: retention_delete_created_at ON notifications
SELECT community_core.create_retention_policy('notifications', 'created_at', '12 months', 'delete');
