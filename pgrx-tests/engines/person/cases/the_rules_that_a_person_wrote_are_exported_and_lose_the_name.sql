-- modules: spaces
-- A space's owner writes a rule that contains her name and address, and an automod rule. She
-- exports her data, and her account is deleted.
INSERT INTO auth.users (id, email, raw_user_meta_data) VALUES (test.id(1), 'ines@example.org', '{"full_name": "Ines Varga"}');
SELECT test.be(1);
SELECT id AS space FROM spaces.create_space('tea', 'Tea') \gset
INSERT INTO spaces.space_rules (space_id, type, value, position)
VALUES (:'space', 'rule', '{"text": "Ask Ines Varga, ines@example.org, or help@example.org"}', 1);
INSERT INTO spaces.automod_rules (space_id, rule_type, config) VALUES (:'space', 'first_post', '{"message": "Wait for the kettle"}');
SELECT test.holds(jsonb_agg(data)::text ~ 'Ask Ines'), test.holds(jsonb_agg(data)::text ~ 'kettle', 'the automatic rule is exported')
FROM community_core.export_person();
SELECT test.be('none');
DELETE FROM auth.users;
SELECT test.equal(value, '{"text": "Ask …, …, or help@example.org"}') FROM spaces.space_rules;
SELECT test.equal(array_agg(metadata), ARRAY['{"old": {"value": null}, "new": {"value": null}}'::jsonb])
FROM spaces.audit_logs WHERE entity_type = 'space_rule' AND action = 'update';
