-- modules: none
-- slow
-- Tables with row-level security are dropped or renamed, and open tables take their names. notes was
-- no longer audited by then. The policy of drafts was forced. paused is the same table throughout.
SELECT 'web_' || pg_backend_pid() AS web \gset
CREATE ROLE :"web";
\ir ../warnings.sql
SELECT format('CREATE TABLE %1$s (id int PRIMARY KEY, title text); ALTER TABLE %1$s ENABLE ROW LEVEL SECURITY', name)
FROM unnest('{documents,notes,offers,drafts,paused}'::text[]) name \gexec
CREATE POLICY open ON paused USING (true);
SELECT audit_tables();
SELECT format($$INSERT INTO %s VALUES (1, 'hush')$$, name) FROM unnest('{documents,notes,offers,drafts}'::text[]) name \gexec
INSERT INTO paused VALUES (1, 'open');
ALTER TABLE drafts FORCE ROW LEVEL SECURITY;
SELECT stop_audit_changes('notes'), stop_audit_changes('paused');
DROP TABLE documents, notes, drafts;
ALTER TABLE offers RENAME TO old_offers;
SELECT format('CREATE TABLE %s (id int PRIMARY KEY, title text)', name) FROM unnest('{documents,notes,offers,drafts}'::text[]) name \gexec
SELECT audit_tables('{documents,notes,offers,drafts,paused}');
INSERT INTO documents VALUES (2, 'open');
GRANT USAGE ON SCHEMA public_audit TO :"web";
GRANT ALL ON documents, notes, offers, paused TO :"web";
GRANT SELECT ON public_audit.audit_log TO :"web";

SELECT test.equal(count(*), 1, 'entries that the owner reads') FROM audit_history('documents', '1');
SELECT test.fails($$SELECT audit_history('drafts', '1')$$, '42501', 'an earlier table');
SELECT test.equal(count(*), 3, 'earlier entries in the feed of the owner') FROM audit_feed('public_audit.audit_log') WHERE changes::text ~ 'hush';

RESET SESSION AUTHORIZATION;
SET ROLE :"web";
SELECT test.fails('SELECT ' || format(call, name), '42501', 'row-level security limits')
FROM unnest('{documents,notes,offers}'::text[]) WITH ORDINALITY t (name, entry), unnest(ARRAY[
    $$audit_history(%L, '1')$$, $$audit_row_at(%L, '1', now())$$, $$audit_feed(%L)$$, $$audit_table_at(%L, now())$$,
    $$verify_recording(%L)$$, $$restore_row(%L, '1', '$$ || entry || $$')$$]) call;
SELECT test.equal(array_agg(table_name), '{public.documents,public.paused}') FROM audit_feed('public_audit.audit_log');
SELECT test.equal(count(*), 1, 'entries of a table that was only paused') FROM audit_history('paused', '1');

RESET ROLE;
SELECT set_option('public_audit.audit_log', 'accepted', :'web');
SET ROLE :"web";
SELECT test.equal(count(*), 1, 'entries that an accepted role reads') FROM audit_history('documents', '1');
