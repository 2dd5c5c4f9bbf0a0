-- Puts every engine on the tables that a schema tool made. In an application, this is a hand-written migration.
SET community_core.side_schema = 'side';
SELECT count(*) FROM community_core.declare_people('members');
SELECT community_core.declare_personal_data('choices', 'chooser');
SELECT community_core.declare_rows('contacts', party, 'shared') FROM unnest('{a,b}'::text[]) AS party;
SELECT community_core.create_rollup('members', 'post_count', 'count(*)', 'posts', filter => 'NOT hidden');
SELECT count(*) FROM community_core.audit_tables(tables => '{members}');
SELECT community_core.protect_columns('members', maintained => '{post_count}');
SELECT community_core.create_value_rules('members', '{"name": "name 20"}');
SELECT community_core.create_retention_policy('posts', 'made_at', '1 year', 'delete', condition => 'hidden');
SELECT community_core.create_canonical_pair('contacts', 'a', 'b');
SELECT community_core.create_mutual_choice('choices', '{}', 'chooser', 'target', 'yes', 'contacts');
SELECT community_core.create_benchmark('side.activity', 'SELECT id AS subject, post_count AS value, now() AS observed_at FROM members',
                                       consent => 'consents', minimum => 0, maximum => 100);
