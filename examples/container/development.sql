-- Sets up a server for development. Run it once, as a superuser, and never in production: the passwords are public.
-- Every database that is created afterwards has the extension, also a test or shadow database.
\connect template1
SET community_core.modules = 'none';
CREATE EXTENSION community_core;

CREATE ROLE app_owner LOGIN CREATEDB PASSWORD 'development';
CREATE ROLE app LOGIN PASSWORD 'development';
CREATE DATABASE app OWNER app_owner;
