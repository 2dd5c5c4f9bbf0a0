-- modules: all
-- slow
INSERT INTO auth.users (id) VALUES (test.id(1));
INSERT INTO spaces.profiles (id) VALUES (test.id(1));
CREATE TRIGGER community_core_options BEFORE TRUNCATE ON spaces.posts EXECUTE FUNCTION community_core.stored_options('{"a":"b"}');
SELECT community_core.remove_module(schema) FROM community_core.modules() WHERE module <> 'identity';
SELECT community_core.remove_module('auth');
DROP EXTENSION community_core;
DROP SCHEMA community_core, community_state CASCADE;
SELECT test.equal(string_agg(oid::regprocedure::text, ', '), NULL, 'functions are left') FROM pg_proc
WHERE pronamespace::regnamespace::text ~ '^(auth|founders|forum|spaces|linkup|tenancy)(_private)?$';

INSERT INTO spaces.spaces (slug, name) VALUES ('walks', 'Walks');
INSERT INTO spaces.posts (space_id, author_id, title) SELECT id, test.id(1), 'Still here' FROM spaces.spaces;
INSERT INTO forum.community_posts (author_id, content) VALUES (test.id(1), 'Still here');
UPDATE auth.users SET email = 'mara@example.org';
\set dump `pg_dump --schema-only --exclude-schema test | grep -v '^COMMENT\|^--' | grep -c community_core || true`
SELECT test.equal(:dump, 0, 'lines of a dump that name the extension');
DELETE FROM auth.users;
