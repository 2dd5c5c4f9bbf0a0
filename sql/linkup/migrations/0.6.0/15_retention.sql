-- Table: users
-- Table: safety_incidents
-- Table: safety_reports
-- Table: user_strikes
-- These policies took each user with deleted_at for erased. 15_erasure.sql creates them again, with a condition on the state.
-- A policy that the owner has changed stays.
SELECT community_core.drop_retention_policy(p.target, p.policy)
FROM community_core.retention_policies() p
WHERE p.target = ANY ('{users, safety_incidents, safety_reports, user_strikes}'::regclass[])
  AND p.policy IN ('delete_created_at', 'anonymize_deleted_at') AND p.keep = '1 year' AND p.log = 'retention_log'
  AND (p.condition LIKE '(t.%user_id IN (SELECT u.id FROM %.users u WHERE (u.deleted_at IS NOT NULL)))'
       OR p.condition LIKE '(t.phone_hash <> encode(%, ''hex''::text))' AND p.columns - 'phone_hash' = '{}');
