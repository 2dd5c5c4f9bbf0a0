-- A new site publishes nine brackets, which show nearly every stage and industry of five founders.
-- Founders who have already answered were asked about blocks, which reveal less, so their site keeps
-- those.
-- Trigger: community_core_options ON irs_by_group_benchmark
-- Only in a new installation.
SELECT community_core.set_option('irs_by_group', 'brackets', 'on')
WHERE NOT EXISTS (TABLE consent_preferences) AND NOT row_security_active('consent_preferences');
