-- release: 0.2.0
SELECT test.fails($$SELECT community_core.install_module('forum', 'third')$$, '55000', 'ALTER EXTENSION community_core UPDATE');
SELECT test.fails('SELECT community_core.migrate_modules()', '55000', 'ALTER EXTENSION community_core UPDATE');
SELECT test.fails($$SELECT community_core.remove_module('spaces', part => 'commerce')$$, '55000', 'ALTER EXTENSION community_core UPDATE');
SELECT test.equal(string_agg(DISTINCT object, ', '), NULL, 'failed checks') FROM community_core.status() WHERE object = 'not checked' AND level = 'error';
SELECT test.equal(string_agg(DISTINCT hint, ', '), E'ALTER EXTENSION community_core UPDATE\n/* Then reconnect all sessions. */')
FROM community_core.status() WHERE check_name = 'module';
