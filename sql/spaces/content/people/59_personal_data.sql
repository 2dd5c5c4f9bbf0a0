-- The map of personal data: texts, moderation, messages and workshops. A column with a foreign key
-- to a person needs no declaration if all columns of its rows are exported, and the key's ON DELETE
-- action is all that an erasure needs.

SELECT community_core.declare_personal_data('posts', 'author_id', covers => '{title,body,content}',
    erasure => 'The row stays without the id. Its texts are redacted.');
SELECT community_core.declare_personal_data('post_versions', 'created_by',
    covers => '{content,metadata}',
    erasure => 'The row stays without the id. Its texts are redacted.');
SELECT community_core.declare_personal_data('post_versions', 'post_id', holds => 'parent',
    erasure => 'The versions of the person''s posts are redacted.');
SELECT community_core.declare_personal_data('answers', 'author_id', covers => '{body}',
    erasure => 'The row stays without the id. Its texts are redacted.');
SELECT community_core.declare_personal_data('comments', 'author_id', covers => '{body}',
    erasure => 'The row stays without the id. Its texts are redacted.');
SELECT community_core.declare_personal_data('comments', 'mentions', exported => false,
    covers => '{body}',
    erasure => 'The id leaves the list, and an ellipsis replaces the mention. The other words stay.');
SELECT community_core.declare_personal_data('questions', 'closed_by', covers => '{close_reason}',
    erasure => 'The row stays without the id. Its texts are redacted.');
SELECT community_core.declare_personal_data('search_words', 'words', holds => 'copy',
    erasure => 'The words follow the redacted texts.');
SELECT community_core.declare_personal_data('tags', 'description', holds => 'copy',
    covers => '{name}', stays => true,
    erasure => 'The text belongs to the space and has no recorded author. It stays.');

-- Moderation
SELECT community_core.declare_personal_data('reports', 'reporter_id',
    exclude => '{reported_id,handled_by}', covers => '{reason}',
    erasure => 'The row stays without the id. Its texts are redacted.');
SELECT community_core.declare_personal_data('reports', 'handled_by',
    exclude => '{reporter_id,reported_id,target_id,reason}');
SELECT community_core.declare_personal_data('reports', 'reported_id', exported => false,
    erasure => 'The report stays without the id. The reporter''s and the moderator''s words stay, because they justify the decision.');
SELECT community_core.declare_personal_data('reports', 'resolution_notes', holds => 'copy',
    stays => true, erasure => 'The moderator''s words stay, because they justify the decision.');
SELECT community_core.declare_personal_data('reports', 'target_id', exported => false,
    stays => true,
    erasure => 'The id of a reported profile stays, because it holds the case together. It leads to no account.');
SELECT community_core.declare_personal_data('report_evidence', 'content', holds => 'copy',
    stays => true,
    erasure => 'Evidence stays for 12 months under a pseudonym. It is redacted at the report, but keeps a name that carries its substance.');
SELECT community_core.declare_personal_data('space_rules', 'value', holds => 'copy',
    erasure => 'The texts that the person wrote are redacted.');
SELECT community_core.declare_personal_data('automod_rules', 'config', holds => 'copy',
    stays => true,
    erasure => 'The rule stays with its message, because a redaction could change its effect.');

-- Messages
SELECT community_core.declare_personal_data('direct_messages', 'initiator_id',
    erasure => 'The thread stays without the id while it has messages.');
SELECT community_core.declare_personal_data('direct_messages', 'recipient_id',
    erasure => 'The thread stays without the id while it has messages.');
SELECT community_core.declare_personal_data('direct_message_messages', 'sender_id',
    covers => '{body,attachments}',
    erasure => 'The message is deleted. A tombstone stays for its 12 months, without the id and redacted as evidence.');
SELECT community_core.declare_personal_data('notifications', 'payload', holds => 'copy',
    erasure => 'Another person''s notification with the id is redacted. One about a deleted message is deleted.');
SELECT community_core.declare_personal_data('announcements', 'recipient_ids', exported => false,
    covers => '{excluded_ids,resume_after}', stays => true,
    erasure => 'The id stays until the last batch is sent, within minutes.');
SELECT community_core.declare_personal_data('announcements', 'payload', holds => 'copy',
    erasure => 'A payload with the id is redacted.');
SELECT community_core.declare_personal_data('webhook_deliveries', 'payload', holds => 'copy',
    erasure => 'A payload with the id is redacted.');
SELECT community_core.declare_personal_data('webhooks', 'target_url', holds => 'copy',
    stays => true, erasure => 'The webhook belongs to the space, and stays with its address.');

-- Workshops
SELECT community_core.declare_personal_data('workshops', 'description', holds => 'copy',
    covers => '{title,prerequisites,curriculum}',
    erasure => 'The texts that the person wrote are redacted. So are their copies in notifications and webhook payloads.');
SELECT community_core.declare_personal_data('workshops', 'materials_url', holds => 'copy',
    stays => true, erasure => 'The link stays, because participants depend on it.');
SELECT community_core.declare_personal_data('workshop_sessions', 'location', holds => 'copy',
    stays => true,
    erasure => 'The text belongs to the space and has no recorded author. It stays, also in notifications.');
SELECT community_core.declare_personal_data('workshop_session_links', 'meeting_link',
    holds => 'copy', stays => true,
    erasure => 'The link stays, because participants depend on it.');
SELECT community_core.declare_personal_data('assignment_submissions', 'feedback', holds => 'copy',
    stays => true,
    erasure => 'Feedback that the person gave belongs to the student and has no recorded author. It stays.');
SELECT community_core.declare_personal_data('assignments', 'description', holds => 'copy',
    covers => '{title,rubric}', stays => true,
    erasure => 'The text belongs to the space and has no recorded author. It stays, the title also in notifications.');
SELECT community_core.declare_personal_data('materials', 'description', holds => 'copy',
    covers => '{title,storage_path}', stays => true,
    erasure => 'The text belongs to the space and has no recorded author. It stays.');
SELECT community_core.declare_personal_data('post_templates', 'body', holds => 'copy',
    covers => '{title}', erasure => 'The texts that the person wrote are redacted.');
SELECT community_core.declare_personal_data('topic_pages', 'hero_content', holds => 'copy',
    covers => '{featured_ids}', stays => true,
    erasure => 'The page belongs to the space. It stays.');
