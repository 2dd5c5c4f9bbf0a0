-- release: 0.13.0
-- An earlier update has left the policies on resource_files in place, although community_resources is closed.
-- The owner has copied one under another name, as the upgrade step says.
\set modules forum
\ir ../../support/fewer_modules.sql
ALTER TABLE forum.community_resources ADD note text;
UPDATE community_state.module SET adopted = '{community_resources}' WHERE schema = 'forum';
INSERT INTO community_state.module_object
SELECT schema, 'before', ordinal, kind, relation, name, definition FROM community_state.module_object
WHERE (schema, origin, relation) = ('forum', 'module', 'community_resources') AND kind IN ('table', 'column');
INSERT INTO community_state.module_object VALUES ('forum', 'before', 90001, 'access', 'community_resources', 'off', 'policy');
UPDATE community_state.module_object SET origin = 'kept'
WHERE (schema, origin, relation, kind) = ('forum', 'module', 'resource_files', 'policy') AND name !~ 'service';
CREATE POLICY own_copy ON forum.resource_files FOR SELECT TO authenticated USING (true);
CREATE VIEW test.policies AS SELECT policyname::text FROM pg_policies WHERE (schemaname, tablename) = ('forum', 'resource_files') AND roles <> '{service_role}';
SELECT test.holds(count(*) > 1, 'policies before the update') FROM test.policies;

ALTER EXTENSION community_core UPDATE;
SELECT test.equal(string_agg(policyname, ', '), 'own_copy') FROM test.policies;
SELECT test.equal(count(*), 0, 'objects that are still kept') FROM community_state.module_object WHERE (schema, origin) = ('forum', 'kept');
