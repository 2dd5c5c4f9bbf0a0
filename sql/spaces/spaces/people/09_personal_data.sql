-- The map of personal data: spaces, members and sanctions. A column with a foreign key to a person
-- needs no declaration if all columns of its rows are exported, and the key's ON DELETE action is
-- all that an erasure needs.

SELECT community_core.declare_personal_data('spaces', 'created_by', exclude => '{feature_flags}',
    covers => '{name,description,rules}',
    erasure => 'The space stays without the id. The texts that the person wrote are redacted, unless the module is installed without its part `content`.');
SELECT community_core.declare_personal_data('spaces', 'slug', holds => 'copy', stays => true,
    erasure => 'The slug stays, because links depend on it.');
SELECT community_core.declare_personal_data('space_members', 'profile_id',
    erasure => 'The row is deleted. If the person was the last owner, another member becomes one.');
SELECT community_core.declare_personal_data('space_members', 'invited_by', exported => false);
SELECT community_core.declare_personal_data('blocks', 'blocked_id', exported => false);
SELECT community_core.declare_personal_data('sanctions', 'profile_id',
    condition => $$type <> 'shadow_ban'$$, exclude => '{created_by,ended_by}', covers => '{appeal}',
    erasure => 'The sanction stays without the id. The appeal is redacted, and erased from the log.');
SELECT community_core.declare_personal_data('sanctions', 'created_by',
    condition => $$type <> 'shadow_ban'$$,
    exclude => '{profile_id,target_id,appeal,appealed_at,ended_by}');
SELECT community_core.declare_personal_data('sanctions', 'ended_by', exported => false);
SELECT community_core.declare_personal_data('sanctions', 'reason', holds => 'copy', stays => true,
    erasure => 'The moderator''s words stay, because they justify the decision.');
SELECT community_core.declare_personal_data('feature_flag_audit', 'actor_id', covers => '{payload}',
    erasure => 'The row stays without the id.');
-- Exports only the entries with texts that the person wrote into tables without an author column.
-- The person's other entries are about other people.
SELECT community_core.declare_personal_data('audit_logs', 'actor_id',
    condition => $$entity_type IN ('space', 'space_rule', 'automod_rule', 'post_template', 'topic_page', 'workshop', 'event')$$,
    erasure => 'The entry stays without the id, and its seal still verifies.');
SELECT community_core.declare_personal_data('audit_logs', 'entity_id', exported => false,
    covers => '{metadata}',
    erasure => 'The entry stays without these values, and its seal still verifies.');
SELECT community_core.declare_personal_data('audit_logs', 'metadata', holds => 'copy',
    stays => true,
    erasure => 'The person''s id leaves, and so do the texts of the person''s edited answers. Descriptions and reasons that staff wrote stay, because the log is the sealed record of their actions.');
