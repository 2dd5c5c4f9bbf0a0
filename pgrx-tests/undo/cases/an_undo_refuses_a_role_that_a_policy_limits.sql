-- modules: none
-- A role may read the whole log, although a policy limits it on documents. One transaction changes both tables.
\ir ../undoing.sql
SELECT 'web_' || pg_backend_pid() AS web \gset
CREATE ROLE :"web";
CREATE TABLE documents (id int PRIMARY KEY, title text);
CREATE TABLE countries (id int PRIMARY KEY);
INSERT INTO documents VALUES (1, 'Plan');
ALTER TABLE documents ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON documents USING (id = 1);
SELECT audit_changes('documents'), audit_changes('countries');
GRANT ALL ON documents, countries TO :"web";
GRANT SELECT ON audit_log TO :"web";
BEGIN;
UPDATE documents SET title = 'Takeover';
INSERT INTO countries VALUES (1);
COMMIT;

SET ROLE :"web";
SELECT test.fails('SELECT ' || call, '42501', 'row-level security limits') FROM unnest(ARRAY[
    $$revert_changes('countries', '2', dry_run => true)$$, $$undo_transaction('documents', '1')$$,
    $$restore_row('documents', '1', '1', before => true)$$]) call;

RESET ROLE;
SELECT set_option('audit_log', 'accepted', :'web');
SET ROLE :"web";
SELECT count(*) FROM revert_changes('documents', '1');
SELECT test.equal(title, 'Plan') FROM documents;
