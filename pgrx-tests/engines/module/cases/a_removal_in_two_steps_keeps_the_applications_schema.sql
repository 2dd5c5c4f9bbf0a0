-- modules: none
-- slow
-- A module is installed in the empty schema public. It is removed, and its data is dropped later.
SELECT community_core.install_module('forum', 'public');
SELECT community_core.remove_module('public');
SELECT community_core.remove_module('public', drop_data => true);
SELECT test.equal(to_regclass('public.community_posts'), NULL);
SELECT test.holds(to_regnamespace('public') IS NOT NULL, 'the schema existed before the module');
