-- The map of personal data: founders. A column with a foreign key to a person needs no declaration
-- if all columns of its rows are exported, and the key's ON DELETE action is all that an erasure
-- needs.

SELECT community_core.declare_personal_data('consent_audit_log', 'user_id',
    covers => '{ip_address,user_agent}',
    erasure => 'The entry stays without these values, and its seal still verifies.');
SELECT community_core.declare_personal_data('social_feed_posts', 'author_id',
    erasure => 'The post is deleted, with other people''s comments and reactions on it.');
SELECT community_core.declare_personal_data('social_feed_comments', 'author_id',
    erasure => 'The comment is deleted, with other people''s replies to it.');
SELECT community_core.declare_personal_data('founder_messages', 'recipient_id', exported => false,
    erasure => 'The other person''s message is deleted.');
SELECT community_core.declare_personal_data('founder_connections', 'blocked_by', exported => false,
    erasure => 'The row is deleted.');
SELECT community_core.declare_personal_data('reputation_events', 'source_id', holds => 'copy',
    covers => '{metadata}', stays => true,
    erasure => 'The application''s note on another person''s points stays, because it explains them.');
SELECT community_core.declare_personal_data('subcommunity_sponsors', 'sponsor_user_id',
    covers => '{sponsor_name,sponsor_logo_url,sponsor_url}',
    erasure => 'The row stays without the id. If it bears the person''s name, it loses name, logo and link.');
