-- modules: forum
CREATE VIEW test.rules AS SELECT hint FROM community_core.status() WHERE (check_name, object) = ('rules', 'forum');
\set repair 'SELECT community_core.install_module(''forum'', ''forum'')'
DROP FUNCTION forum.unread_posts;
SELECT test.equal(hint, :'repair', 'the grants of a dropped function were not revoked') FROM test.rules;

SELECT 'BEGIN', 'REVOKE ' || privilege || ' FROM authenticated',
       $$SELECT test.holds(hint ~ '^SELECT ''[^\n]*''\n/\* .*revoked.*install_module.*\*/$', hint) FROM test.rules$$, 'ROLLBACK'
FROM unnest('{INSERT ON forum.community_post_likes, EXECUTE ON FUNCTION forum.feed, USAGE ON SCHEMA forum}'::text[]) AS privilege \gexec

-- Enabling a trigger needs no installation.
:repair;
REVOKE INSERT ON forum.community_post_likes FROM authenticated;
SELECT format('ALTER TABLE %s DISABLE TRIGGER %I', tgrelid::regclass, tgname) FROM pg_trigger WHERE tgname = 'maintain_counter_insert' LIMIT 1 \gexec
SELECT DISTINCT hint FROM community_core.status() WHERE level = 'error' \gexec
SELECT test.equal(hint, NULL), test.holds(NOT has_table_privilege('authenticated', 'forum.community_post_likes', 'INSERT')) FROM test.rules;

-- A narrowed or dropped policy, a changed function or default, and forced row-level security count too.
:repair;
DROP FUNCTION forum.unread_posts;
SELECT 'BEGIN', change, $$SELECT test.holds(hint ~ '^SELECT ''[^\n]*''\n/\* .*install_module.*\*/$', hint) FROM test.rules$$, 'ROLLBACK'
FROM unnest(ARRAY['ALTER POLICY community_posts_select_member ON forum.community_posts USING (false)',
                  'DROP POLICY community_posts_select_member ON forum.community_posts',
                  'ALTER FUNCTION forum.feed SET work_mem = ''1MB''',
                  'ALTER TABLE forum.community_resources ALTER access SET DEFAULT ''premium''',
                  'ALTER TABLE forum.community_posts FORCE ROW LEVEL SECURITY']) AS change \gexec
