-- modules: none
-- Two articles are deleted. The audit triggers are then disabled for an import, which reuses one of
-- the keys, before undo and restore_row are tried.
\ir ../undoing.sql
CREATE TABLE articles (id int PRIMARY KEY, title text);
INSERT INTO articles VALUES (11, 'Harbour'), (12, 'Tides');
SELECT audit_changes('articles');
UPDATE articles SET title = 'Port' WHERE id = 11;
DELETE FROM articles WHERE id = 11;
DELETE FROM articles WHERE id = 12;
\set restore 'SELECT community_core.restore_row(''articles'', ''11'', ''2'')'
ALTER TABLE articles DISABLE TRIGGER USER;
INSERT INTO articles VALUES (12, 'Imported');
SELECT test.fails(:'restore', '55000', 'switched off'), test.fails($$SELECT undo_transaction('articles', '2')$$, '55000', 'missing or disabled');
ALTER TABLE articles ENABLE TRIGGER USER;
SELECT test.fails('SELECT ' || call, '55000', 'switched on') FROM unnest(ARRAY[
    $$restore_row('articles', '11', '1')$$, $$restore_row('articles', '12', '3')$$]) call;
SELECT test.fails($$SELECT undo_transaction('articles', '2')$$, '55000', 'inexact public.articles');
BEGIN;
SELECT test.equal(outcome, 'reverted') FROM revert_changes('articles', '2', confirm => '{inexact public.articles}');
SELECT test.equal(outcome, 'value taken') FROM revert_changes('articles', '3', dry_run => true);
ROLLBACK;
SELECT test.fails($$SELECT stop_audit_changes('articles'); SELECT audit_changes('articles');
                    SELECT revert_changes('articles', '2', confirm => '{inexact public.articles}')$$, '55000', 'recording started');
SELECT test.fails($$SELECT stop_audit_changes('articles'); SELECT audit_changes('articles'); $$ || :'restore', '55000', 'stopped');
\set said `psql -XAtqc :'restore' 2>&1`
SELECT test.holds(:'said' ~ '^WARNING.*is restored with its values at the deletion', :'said');
SELECT test.equal(string_agg(title, ' ' ORDER BY id), 'Port Imported') FROM articles;
