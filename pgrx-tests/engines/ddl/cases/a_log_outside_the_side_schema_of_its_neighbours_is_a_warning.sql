-- modules: none
-- The table users has its audit and retention logs in a side schema. Other sessions set up the same
-- features for addresses, without and with the side_schema setting.
CREATE TABLE users (id int PRIMARY KEY, at timestamptz);
CREATE TABLE addresses (id int PRIMARY KEY, at timestamptz);
SET community_core.side_schema = 'engines';
SELECT community_core.audit_changes('users'), community_core.create_retention_policy('users', 'at', '1 year', 'delete');
\setenv PGHOST :HOST
\setenv PGPORT :PORT
\setenv PGUSER :USER
\setenv PGDATABASE :DBNAME
\setenv PGOPTIONS '-c client_min_messages=warning'
\set calls 'SELECT community_core.audit_changes(''addresses''), community_core.create_retention_policy(''addresses'', ''at'', ''1 year'', ''delete'')'
\set said `psql -Xq -c BEGIN -c :'calls' 2>&1`
SELECT test.holds(:'said' ~ format('gets the log public.%1$s, while other tables of its schema use engines.%1$s\s+HINT:[^\n]*side_schema = ''engines''', log), :'said')
FROM unnest('{audit_log, retention_log}'::text[]) AS log;
\set said `psql -Xq -c BEGIN -c 'SET community_core.side_schema = engines' -c :'calls' 2>&1`
SELECT test.holds(:'said' !~ 'WARNING|ERROR', :'said');
