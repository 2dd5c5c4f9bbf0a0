-- modules: none
-- slow
-- An application's role reads its profiles, which have no row-level security until spaces adopts
-- them. It must still read them after the last part of the module is removed.
BEGIN;
SET client_min_messages = error;
CREATE ROLE :"DBNAME";
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id) VALUES (test.id(1));
CREATE TABLE profiles (id uuid PRIMARY KEY, display_name text);
INSERT INTO profiles VALUES (test.id(1), 'Ada');
GRANT SELECT ON profiles TO :"DBNAME";
SELECT community_core.install_module('spaces', 'public', part => 'content');

SELECT community_core.remove_module('public', part => 'content');
SET ROLE :"DBNAME";
SELECT test.equal(ARRAY(SELECT display_name FROM profiles), '{Ada}');
RESET ROLE;

SELECT community_core.remove_module('public');
SELECT test.equal(count(*), 0, 'policies left by the whole removal') FROM pg_policies WHERE tablename = 'profiles';
ROLLBACK;
