-- modules: none
-- The rules first_post and trust_score hold a post by default, and are configured to refuse it.
SELECT test.equal((SELECT message FROM community_core.automod_verdict(ARRAY[rule_type], ARRAY[config], '{0}', 'post', '{Hello}')), expected)
FROM (VALUES
    ('trust_score', '{"minimum": 5}', 'It is looked at until its author is better known.'),
    ('trust_score', '{"minimum": 5, "action": "refuse"}', 'You need more reputation in this space to post this.'),
    ('trust_score', '{"minimum": 5, "action": "refuse", "message": "No."}', 'No.'),
    ('first_post', '{}', 'What a new member writes is looked at first.'),
    ('first_post', '{"action": "refuse"}', 'New members of this space cannot post this.')) AS rules (rule_type, config, expected);
