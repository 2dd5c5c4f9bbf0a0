-- Begins a transaction in which the database belongs to a role that is no superuser, and creates two
-- accounts and the role :"reader". The test must end with ROLLBACK, which drops both roles.
BEGIN;
SET client_min_messages = error;
\set owner :DBNAME '_owner'
\set reader :DBNAME '_reader'
CREATE ROLE :"owner";
CREATE ROLE :"reader";
ALTER DATABASE :"DBNAME" OWNER TO :"owner";
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
SET ROLE :"owner";
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
