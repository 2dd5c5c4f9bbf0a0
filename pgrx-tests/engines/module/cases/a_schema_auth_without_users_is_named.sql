-- slow
-- The database has its own schema auth, without a table users. Installing the forum is tried before
-- and after that schema is renamed.
CREATE SCHEMA auth;
SET community_core.modules = 'forum';
SELECT test.fails('CREATE EXTENSION community_core', '55000', 'lacks table auth.users.*Rename');
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
ALTER SCHEMA auth RENAME TO login;
SELECT test.equal(community_core.install_module('forum'), 'forum');
