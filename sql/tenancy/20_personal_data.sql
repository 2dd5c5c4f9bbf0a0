-- The map of personal data: organizations. A column with a foreign key to a person needs no
-- declaration if all columns of its rows are exported, and the key's ON DELETE action is all that
-- an erasure needs.

SELECT community_core.declare_personal_data('organization_invitations', 'email', holds => 'address',
    dated_by => 'created_at', condition => 'accepted_by IS NULL',
    erasure => 'The row is deleted.');
SELECT community_core.declare_personal_data('organization_invitations', 'accepted_by',
    erasure => 'The row is deleted.');
SELECT community_core.declare_personal_data('organization_invitations', 'invited_by',
    exclude => '{id,email,accepted_by}',
    erasure => 'An open invitation is deleted. An accepted one stays without the id.');
CREATE INDEX audit_logs_user_id_idx ON audit_logs (user_id) WHERE user_id IS NOT NULL;
SELECT community_core.declare_personal_data('audit_logs', 'user_id',
    exclude => '{old_data,new_data}',
    erasure => 'The entry stays without the id, and its seal still verifies.');
SELECT community_core.declare_personal_data('audit_logs', 'new_data', holds => 'copy',
    covers => '{old_data}', stays => true,
    erasure => 'The recorded row is the organization''s own record. It stays.');
CREATE INDEX ai_usage_log_user_id_idx ON ai_usage_log (user_id);
SELECT community_core.declare_personal_data('ai_usage_log', 'user_id', stays => true,
    erasure => 'The id stays in the organization''s record of costs. It leads to no account.');
SELECT community_core.declare_personal_data('customers', 'email', holds => 'copy',
    covers => '{name}', stays => true,
    erasure => 'A customer is the organization''s own record, tied to no account. It stays until the organization erases it.');
SELECT community_core.declare_personal_data('activities', 'metadata', holds => 'copy',
    stays => true,
    erasure => 'An activity is the organization''s own record, tied to no account. It stays.');
SELECT community_core.declare_personal_data('revenue', 'description', holds => 'copy',
    stays => true,
    erasure => 'Revenue is the organization''s own record, tied to no account. It stays.');
SELECT community_core.declare_personal_data('organizations', 'name', holds => 'copy',
    covers => '{slug}', stays => true,
    erasure => 'The organization stays with its name, even if the person was its only member.');
