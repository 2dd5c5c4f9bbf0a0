-- modules: none
-- audit_tables skips tables that look secret, unless the call lists them. A second session makes the calls, so that its
-- warnings can be read.
SET search_path = public, community_core;
CREATE TABLE sessions (id int PRIMARY KEY);
CREATE TABLE notes (id int PRIMARY KEY);
CREATE TABLE invitations (token text PRIMARY KEY);
CREATE TABLE resets (token text PRIMARY KEY, password text);
SELECT test.equal(array_agg(note ORDER BY table_name), ARRAY[NULL, 'looks secret, so consider skipping it'])
FROM audit_tables('{notes,sessions}') WHERE recorded;

\setenv PGDATABASE :DBNAME
\set listed `psql -XqAt -c "SELECT note FROM community_core.audit_tables('{invitations}')" 2>&1`
SELECT test.holds(:'listed' ~ 'WARNING: +column "token".*looks secret, so consider' AND :'listed' !~ 'exclude', :'listed');
SELECT 'SELECT ' || substring(:'listed' FROM 'community_core.stop_audit_changes\([^)]*\)') \gexec
SELECT test.equal(recorded, false) FROM audit_tables() WHERE table_name = 'public.invitations';

\set single `psql -XqAt -c "SELECT community_core.audit_changes('resets')" 2>&1`
SELECT test.holds(:'single' ~ '"token"[^\n]*\nHINT:[^\n]*stop_audit_changes.*"password"[^\n]*\nHINT:[^\n]*exclude', :'single');

\set renamed `psql -XqAt -c "ALTER TABLE notes RENAME id TO api_key" 2>&1`
SELECT test.holds(:'renamed' ~ 'stop_audit_changes' AND :'renamed' !~ 'exclude', :'renamed');
