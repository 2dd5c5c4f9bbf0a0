-- Run once per server, as a superuser. The application's role can then create databases that have the extension.
-- usage: psql -v owner=ROLE -f examples/template.sql        without -v, the role is forum
\if :{?owner}
\else
    \set owner forum
\endif
SELECT format('CREATE ROLE %I LOGIN', :'owner') WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = :'owner') \gexec
ALTER ROLE :"owner" CREATEDB;
CREATE DATABASE community_template IS_TEMPLATE true;
\connect community_template
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
