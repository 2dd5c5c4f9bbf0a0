-- modules: none
-- slow
-- jobs is skipped at once, and mails later. Only a note lists drafts as stopped, as after a skip in an earlier release.
SET search_path = public, community_core;
CREATE VIEW test.locks AS SELECT string_agg(relation::regclass || ' ' || mode, ', ') FROM pg_locks
WHERE pid = pg_backend_pid() AND locktype = 'relation' AND mode ~ '^(ShareRow|Access)Exclusive';
CREATE TABLE notes (id int PRIMARY KEY);
CREATE TABLE jobs (id int PRIMARY KEY);
CREATE TABLE mails (id int PRIMARY KEY);
CREATE TABLE drafts (id int PRIMARY KEY, memo text);
SELECT audit_tables(skip => '{jobs}', exclude => '{drafts.memo}');
SELECT audit_tables(skip => '{mails}');
SELECT stop_audit_changes('drafts');
SELECT audit_tables(skip => '{jobs,mails,drafts}') \; SELECT test.equal((TABLE test.locks), 'drafts ShareRowExclusiveLock');
SELECT audit_tables(skip => '{jobs,mails,drafts}') \; SELECT test.equal((TABLE test.locks), NULL);
BEGIN;
SELECT test.equal(excluded, '{memo}', 'the conversion keeps the exclusions') FROM audit_tables('{drafts}');
SELECT test.holds((TABLE test.locks) !~ 'AccessExclusive', 'a restart blocks no reader');
ROLLBACK;

\set schema `pg_dump --schema-only -t 'public.*' -t 'public_audit.*' | grep -v '^\\'`
DROP TABLE notes, jobs, mails, drafts;
DROP TABLE public_audit.audit_log;
:schema
RESET ALL;
SET search_path = public, community_core;
SELECT test.equal(min(object), NULL) FROM status() WHERE check_name = 'audit_new_table';
SELECT test.equal(array_agg(table_name), '{public.notes}') FROM audit_tables() WHERE recorded;

SELECT audit_changes('jobs', 'public_audit.audit_log');
SELECT test.equal(array_agg(table_name), '{public.jobs,public.notes}') FROM audit_tables() WHERE recorded;
SELECT stop_audit_changes('jobs'), stop_audit_changes('mails');
SELECT test.equal(count(*), 0, 'remaining triggers') FROM pg_trigger WHERE tgrelid IN ('jobs'::regclass, 'mails'::regclass);
