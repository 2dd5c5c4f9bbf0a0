-- modules: none
-- The copies are audited before they take the names of the protected tables. offers is renamed, and
-- drafts is dropped.
\ir ../warnings.sql
SELECT format('CREATE TABLE %s (id int PRIMARY KEY, title text)', name) FROM unnest('{offers,drafts,new_offers,new_drafts}'::text[]) name \gexec
SELECT audit_tables();
INSERT INTO offers VALUES (1, 'hush');
INSERT INTO drafts VALUES (1, 'hush');
DELETE FROM offers;
DELETE FROM drafts;
ALTER TABLE offers ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
ALTER TABLE drafts ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE PROCEDURE is_refused(name text, deletion text) LANGUAGE sql AS $body$
SELECT test.fails('SELECT ' || format(call, name, deletion), '42501', 'row-level security limits') FROM unnest(ARRAY[
    $$audit_history(%L, '1')$$, $$audit_row_at(%L, '1', now())$$, $$audit_feed(%L)$$, $$restore_row(%L, '1', %L)$$,
    $$revert_changes(%L, %L)$$, $$undo_transaction(%L, %L)$$]) call;
$body$;

ALTER TABLE offers RENAME TO old_offers;
ALTER TABLE new_offers RENAME TO offers;
CALL is_refused('offers', '3');

DROP TABLE drafts;
ALTER TABLE new_drafts RENAME TO drafts;
CALL is_refused('drafts', '4');

SELECT set_option('public_audit.audit_log', 'accepted', :'owner');
SELECT revert_changes('drafts', '4');
SELECT test.equal(array_agg(title), '{hush}', 'rows that an accepted owner restores') FROM drafts;
