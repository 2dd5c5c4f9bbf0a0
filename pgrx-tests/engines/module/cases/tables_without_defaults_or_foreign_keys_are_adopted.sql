-- modules: none
-- slow
-- Django and Prisma keep defaults out of the database.
CREATE SCHEMA app;
CREATE TABLE app.organizations (id uuid PRIMARY KEY, admin_count integer NOT NULL);
CREATE TABLE app.audit_logs (id uuid PRIMARY KEY);
SET client_min_messages = error;
SELECT community_core.install_module('tenancy', 'app');
SELECT test.equal(count(*), 0) FROM community_core.verify_module('app');

-- A `parent` entry of the map of personal data needs its foreign key.
CREATE SCHEMA board;
CREATE TABLE board.goal_metrics (id uuid PRIMARY KEY, user_goal_history_id uuid);
SELECT community_core.install_module('forum', 'board');
SELECT test.equal(count(*), 0) FROM community_core.verify_module('board');

-- These include the tables that the engines make.
CREATE SCHEMA copy;
SELECT format('CREATE TABLE copy.%I (LIKE %s INCLUDING ALL EXCLUDING DEFAULTS)', relname, oid::regclass)
FROM pg_class WHERE relnamespace = 'app'::regnamespace AND relkind = 'r' \gexec
SELECT community_core.install_module('tenancy', 'copy');
SELECT test.equal(count(*), 0) FROM community_core.verify_module('copy');
