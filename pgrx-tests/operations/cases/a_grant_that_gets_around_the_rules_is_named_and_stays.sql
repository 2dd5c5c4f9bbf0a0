-- modules: all
CREATE TEMP VIEW warning AS SELECT object, level, value, hint FROM community_core.status() WHERE check_name = 'grant';
CREATE TABLE forum.mine ();
GRANT ALL ON forum.mine TO anon;
GRANT SELECT ON founders.cohorts TO anon;
SELECT test.equal(string_agg(hint, ', '), NULL, 'harmless grants') FROM warning;

GRANT TRUNCATE ON forum.community_post_likes TO authenticated;
GRANT EXECUTE ON FUNCTION spaces.claim_webhook_deliveries TO anon;
GRANT USAGE ON SCHEMA spaces_private TO PUBLIC;
SELECT community_core.install_module('forum');
SELECT test.equal(string_agg(concat_ws(' ', object, level, value), ', ' ORDER BY object), 'forum warn 1, spaces warn 2') FROM warning;
SELECT hint FROM warning \gexec
SELECT hint FROM warning \gexec
SELECT test.equal(count(*), 0) FROM warning;
