-- modules: spaces
SELECT test.fails($$SELECT community_core.remove_module('auth')$$, '2BP01', 'spaces');
SELECT test.fails($$SELECT community_core.remove_module('spaces', part => 'content')$$, '2BP01', 'commerce');
