-- Run once per server, as a superuser. The application's role can then create databases that have the extension.
CREATE ROLE forum LOGIN CREATEDB;
CREATE DATABASE community_template IS_TEMPLATE true;
\connect community_template
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
