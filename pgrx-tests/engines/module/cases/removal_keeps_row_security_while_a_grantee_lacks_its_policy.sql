-- modules: none
-- slow
-- Guests and members could read four tables before the adoption. The owner then narrows, drops or
-- replaces the policy select_as_before of three.
SELECT community_core.install_module('identity');
CREATE SCHEMA board;
SET search_path = board;
SELECT format('CREATE TABLE %I (id uuid PRIMARY KEY)', name) FROM unnest('{courses,track_goals,profiles,user_actions}'::text[]) AS name \gexec
GRANT SELECT ON ALL TABLES IN SCHEMA board TO anon, authenticated;
SELECT community_core.install_module('forum', 'board');
ALTER POLICY select_as_before ON courses TO authenticated;
DROP POLICY select_as_before ON track_goals;
DROP POLICY select_as_before ON profiles;
CREATE POLICY select_as_before ON profiles FOR DELETE USING (true);
SELECT community_core.remove_module('board');
SELECT test.equal(string_agg(relname, ' ' ORDER BY relname), 'courses profiles track_goals') FROM pg_class
WHERE oid = ANY ('{courses,track_goals,profiles,user_actions}'::regclass[]) AND relrowsecurity;
