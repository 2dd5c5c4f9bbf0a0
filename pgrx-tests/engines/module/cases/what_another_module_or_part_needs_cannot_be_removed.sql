-- modules: spaces
-- With spaces installed, remove_module is called for the schema auth, which spaces needs, and for
-- the part content, which commerce needs.
SELECT test.fails($$SELECT community_core.remove_module('auth')$$, '2BP01', 'spaces');
SELECT test.fails($$SELECT community_core.remove_module('spaces', part => 'content')$$, '2BP01', 'commerce');
