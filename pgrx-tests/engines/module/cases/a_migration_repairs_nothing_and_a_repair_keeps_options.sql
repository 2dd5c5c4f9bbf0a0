-- modules: forum
-- slow
REVOKE EXECUTE ON FUNCTION forum.start_goal FROM authenticated;
DROP POLICY community_posts_insert_own ON forum.community_posts;
DROP TABLE forum.last_visits CASCADE;
CREATE TRIGGER community_core_options BEFORE TRUNCATE ON forum.community_posts EXECUTE FUNCTION community_core.stored_options('{"a":"b"}');
CREATE TABLE test.before AS SELECT * FROM community_core.verify_module();
SELECT test.equal(count(error), 0) FROM community_core.migrate_modules();
SELECT test.equal(count(*), 0) FROM (TABLE test.before EXCEPT SELECT * FROM community_core.verify_module()) AS repaired;
SELECT community_core.install_module('forum');
SELECT test.equal(count(*), 0) FROM community_core.verify_module();
SELECT test.equal(count(*), 1) FROM pg_trigger WHERE tgname = 'community_core_options';
