-- modules: none
-- An application's role calls the history and undo functions on notes with no privileges, with
-- privileges on only the table or only the log, and with both.
SELECT current_database() || '_app' AS app \gset
CREATE ROLE :"app";
SET search_path = public, community_core;
CREATE TABLE notes (id numeric PRIMARY KEY, body text);
SELECT audit_tables();
INSERT INTO notes VALUES (1, 'first'), (2, 'hidden');
UPDATE notes SET body = 'second' WHERE id = 1;
-- Each call is there for a row, entry or time that exists, and for one that does not.
CREATE VIEW calls AS SELECT 'SELECT ' || format(call, id, at) AS call, needs_table FROM (VALUES
    ($$audit_history('notes', %L)$$, false), ($$audit_feed('notes', %L)$$, false), ($$audit_feed('notes', before => %L)$$, false),
    ($$audit_feed('notes', transaction_id => 'none')$$, false), ($$audit_row_at('notes', %L, %L)$$, false),
    ($$audit_table_at('notes', %2$L)$$, true), ($$verify_recording('notes')$$, true), ($$undo_transaction('notes', %L)$$, false),
    ($$restore_row('notes', %L, %1$L)$$, false), ($$restore_row('notes', '1', '1')$$, true),
    ($$undo_transaction('notes', '3')$$, true)) AS c (call, needs_table),
    (VALUES ('1', 'infinity'), ('99', '2001-01-01')) AS a (id, at);
GRANT SELECT ON calls TO :"app";
SELECT audit_history('notes', '1'), audit_feed('notes', '1');

SET ROLE :"app";
SELECT test.fails(call, '42501', 'permission denied for (table|schema public_audit)') FROM calls;
SELECT test.fails('SELECT ' || call, '42501', 'for function') FROM unnest('{audit_tables(),verify_audit(),status()}'::text[]) AS call;
RESET ROLE;
GRANT USAGE ON SCHEMA public_audit TO :"app";
GRANT ALL ON notes TO :"app";
SET ROLE :"app";
SELECT test.fails(call, '42501', 'audit_log') FROM calls;
RESET ROLE;
REVOKE ALL ON notes FROM :"app";
GRANT SELECT ON public_audit.audit_log TO :"app";
SET ROLE :"app";
SELECT test.fails(call, '42501', 'notes') FROM calls WHERE needs_table;
SELECT test.equal(count(*), 2, 'entries read with access to the log only') FROM audit_history('notes', '1');
RESET ROLE;
GRANT ALL ON notes TO :"app";
SET ROLE :"app";
SELECT undo_transaction('notes', '3');
SELECT test.equal(body, 'first') FROM notes WHERE id = 1;
RESET ROLE;
ALTER TABLE public_audit.audit_log ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON public_audit.audit_log USING (record_id = '1');
SET ROLE :"app";
SELECT test.equal(string_agg(key, ' '), '1 1 1', 'keys that the policy shows') FROM audit_feed('public_audit.audit_log');
RESET ROLE;

-- A role with only the grants of PUBLIC cannot run the checks of its tables, so status() does not ask it.
CREATE TABLE links (a int, b int, UNIQUE (a, b));
SELECT create_canonical_pair('links', 'a', 'b');
ALTER TABLE links OWNER TO :"app";
SELECT test.equal(min(detail), NULL) FROM status() WHERE level = 'error';
