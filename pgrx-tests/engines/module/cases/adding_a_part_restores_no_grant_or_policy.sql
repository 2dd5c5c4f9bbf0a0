-- modules: spaces:spaces
-- slow
-- The owner restricts the first part of spaces, and then adds the second.
REVOKE SELECT ON spaces.spaces FROM anon;
REVOKE UPDATE ON spaces.profiles FROM authenticated;
REVOKE EXECUTE ON FUNCTION spaces.create_space FROM authenticated;
DROP POLICY profiles_insert_own ON spaces.profiles;
ALTER POLICY profiles_select_signed_in ON spaces.profiles USING (id = auth.uid());
CREATE VIEW test.differences AS SELECT v::text FROM community_core.verify_module() v;
CREATE TABLE test.before AS TABLE test.differences;
SELECT test.equal(count(*), 5, 'changes of the owner') FROM test.before;

SELECT test.equal(count(*), 0, 'planned repairs') FROM community_core.plan_module('spaces', part => 'content')
WHERE name IN ('profiles_insert_own', 'profiles_select_signed_in');
SELECT community_core.install_module('spaces', part => 'content');
SELECT test.holds(has_table_privilege('authenticated', 'spaces.posts', 'INSERT'), 'the new part has its grants');
SELECT test.equal(ARRAY(TABLE test.differences ORDER BY 1), ARRAY(TABLE test.before ORDER BY 1));

SELECT community_core.install_module('spaces', part => 'content');
SELECT test.equal(count(*), 0, 'differences after a repair') FROM test.differences;
