-- modules: none
-- A role may read the whole log, although policies limit it on documents, notes and drafts. A partition
-- is detached, and then the tables are dropped. countries has no row-level security.
SELECT 'web_' || pg_backend_pid() AS web \gset
CREATE ROLE :"web";
SET search_path = public, community_core;
CREATE TABLE documents (id int PRIMARY KEY) PARTITION BY LIST (id);
CREATE TABLE first_documents PARTITION OF documents FOR VALUES IN (1);
CREATE TABLE other_documents PARTITION OF documents DEFAULT;
CREATE TABLE notes (id int PRIMARY KEY);
CREATE TABLE drafts (id int PRIMARY KEY);
CREATE TABLE countries (id int PRIMARY KEY);
SELECT format('ALTER TABLE %s ENABLE ROW LEVEL SECURITY', name) FROM unnest('{documents,notes,drafts}'::text[]) name \gexec
SELECT audit_tables();
GRANT USAGE ON SCHEMA public_audit TO :"web";
GRANT SELECT ON public_audit.audit_log TO :"web";
SELECT format('INSERT INTO %s VALUES (%s)', name, id)
FROM unnest('{first_documents,other_documents,documents,notes,drafts,countries}'::text[]) WITH ORDINALITY AS t (name, id) \gexec
CREATE VIEW listed AS SELECT array_agg(table_name) AS tables FROM audit_feed('public_audit.audit_log');
GRANT SELECT ON listed TO :"web";

ALTER TABLE documents DETACH PARTITION first_documents;
SELECT audit_tables('{first_documents}');
SELECT test.equal(count(*), 1, 'changes that the owner reads') FROM audit_history('first_documents', '1');
SET ROLE :"web";
SELECT test.fails('SELECT ' || call, '42501', 'row-level security limits') FROM unnest(ARRAY[
    $$audit_history('first_documents', '1')$$, $$audit_row_at('first_documents', '1', now())$$, $$audit_feed('first_documents')$$]) call;
RESET ROLE;

ALTER TABLE notes RENAME TO old_notes;
SELECT stop_audit_changes('drafts');
DROP TABLE first_documents, documents, old_notes, drafts, countries;
SET ROLE :"web";
SELECT test.equal(tables, '{public.countries}') FROM listed;
RESET ROLE;
SELECT set_option('public_audit.audit_log', 'accepted', :'web');
SET ROLE :"web";
SELECT test.equal(cardinality(tables), 6, 'entries that an accepted role reads') FROM listed;
