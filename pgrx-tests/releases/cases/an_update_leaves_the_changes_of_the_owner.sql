-- release: 0.3.0
REVOKE EXECUTE ON FUNCTION spaces.create_space FROM authenticated;
REVOKE UPDATE ON forum.community_posts FROM authenticated;
GRANT UPDATE (content) ON forum.community_posts TO authenticated;
ALTER TABLE forum.community_posts ALTER is_pinned SET DEFAULT true, DISABLE TRIGGER community_posts_set_updated_at, REPLICA IDENTITY DEFAULT;
DROP POLICY community_posts_insert_own ON forum.community_posts;
DROP INDEX forum.idx_community_posts_author;
DROP FUNCTION forum.start_goal;
CREATE OR REPLACE FUNCTION forum.pin_post(post_id uuid, pinned boolean DEFAULT true) RETURNS boolean LANGUAGE sql AS 'SELECT false';
-- In this release, the owner's calls replaced the module's lists.
CREATE OR REPLACE TRIGGER _protect_columns BEFORE INSERT OR UPDATE ON forum.community_posts
FOR EACH ROW EXECUTE FUNCTION community_core.protect_row('{"immutable": ["author_id", "title"]}');
CREATE OR REPLACE TRIGGER _protect_values BEFORE INSERT OR UPDATE ON forum.community_posts
FOR EACH ROW EXECUTE FUNCTION community_core.apply_value_rules('{"columns": {"title": "text 20"}}');
SELECT community_core.drop_retention_policy('spaces.report_evidence', 'delete_created_at');

-- The release has changed three of these objects, and adds a trigger, a grant and an index to the table.
UPDATE community_state.module_object SET definition = definition || ' '
WHERE origin = 'module' AND schema = 'forum' AND relation || name IN ('community_posts_protect_columns', 'community_postscommunity_posts_insert_own');
UPDATE community_state.module_object SET definition = definition || ' ' WHERE schema = 'forum' AND name = 'is_staff()';
DROP TRIGGER community_posts_announce_removal ON forum.community_posts;
REVOKE DELETE ON forum.community_posts FROM service_role;
DROP INDEX forum.idx_community_posts_created;
DELETE FROM community_state.module_object
WHERE schema = 'forum' AND relation = 'community_posts' AND name IN ('community_posts_announce_removal', 'DELETE to service_role', 'idx_community_posts_created');

CREATE VIEW test.choices AS
SELECT pg_get_triggerdef(oid) || tgenabled::text AS choice FROM pg_trigger
WHERE tgrelid = 'forum.community_posts'::regclass AND tgname ~ '^(_protect|zz_)|updated_at$'
UNION ALL SELECT tgname FROM pg_trigger WHERE tgrelid = 'spaces.report_evidence'::regclass AND tgname ~ '^retention'
UNION ALL SELECT polname FROM pg_policy WHERE polrelid = 'forum.community_posts'::regclass
UNION ALL SELECT concat_ws(' ', column_name, column_default, has_column_privilege('authenticated', 'forum.community_posts', column_name, 'UPDATE'))
          FROM information_schema.columns WHERE (table_schema, table_name) = ('forum', 'community_posts')
UNION ALL SELECT proname || prosrc FROM pg_proc WHERE pronamespace = 'forum'::regnamespace AND proname IN ('start_goal', 'pin_post')
UNION ALL SELECT concat(has_function_privilege('authenticated', to_regproc('spaces.create_space'), 'EXECUTE'), to_regclass('forum.idx_community_posts_author'))
UNION ALL SELECT relreplident::text FROM pg_class WHERE oid = 'forum.community_posts'::regclass;
CREATE TABLE test.before AS TABLE test.choices;

\set said `psql -qXAt -c 'ALTER EXTENSION community_core UPDATE' 2>&1`
SELECT test.holds(:'said' !~ 'ERROR', :'said');
SELECT test.equal(string_agg(choice, E'\n'), NULL, 'undone') FROM (TABLE test.before EXCEPT TABLE test.choices) c;
-- The release adds the protection of the counters.
SELECT test.equal(string_agg(choice, E'\n'), NULL, 'revived') FROM (TABLE test.choices EXCEPT TABLE test.before) c
WHERE choice !~ 'TRIGGER zz_protect_rollups';
SELECT test.holds(:'said' ~ warning, :'said') FROM unnest(ARRAY[
    'trigger community_posts _protect_columns in schema "forum" stays',
    'policy community_posts community_posts_insert_own in schema "forum" stays',
    'function is_staff\(\) in schema "forum" is undone']) AS warning;
SELECT test.holds(:'said' !~ 'still differs|idx_community_posts_author|is_pinned', :'said');
SELECT test.equal(count(*), 0, 'the changes of the release are made') FROM community_core.verify_module('forum')
WHERE name IN ('community_posts_announce_removal', 'DELETE to service_role', 'idx_community_posts_created');
SELECT test.equal(count(*), 1, 'the choice is still listed') FROM community_core.verify_module('spaces') WHERE kind = 'function grant';
