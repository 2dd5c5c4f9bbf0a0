-- Trigger: retention_null_downloaded_at ON resource_downloads
SELECT community_core.create_retention_policy('resource_downloads', 'downloaded_at', '12 months',
    'null', '["email", "ip_address", "user_agent"]', condition => 'email IS NOT NULL');
