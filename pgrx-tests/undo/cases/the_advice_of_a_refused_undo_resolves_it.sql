-- modules: none
-- Undos are refused because of an excluded NOT NULL column, a child table that is not audited, and
-- dropped tables. Each succeeds after the step that its error suggests.
\ir ../undoing.sql
CREATE TABLE "Post" (id int PRIMARY KEY, "viewCount" int NOT NULL);
CREATE TABLE clients (id int PRIMARY KEY, api_key uuid NOT NULL);
CREATE TABLE revisions (post_id int REFERENCES "Post");
INSERT INTO "Post" VALUES (70, 12);
INSERT INTO clients VALUES (80, test.id(1));
SELECT audit_changes('"Post"', exclude => '{viewCount}'), audit_changes('clients', exclude => '{api_key}');

DELETE FROM clients;
SELECT test.fails(undo(), '23502', '^(?!.*SET DEFAULT).*overrides');
DELETE FROM "Post";
\set statement 'ALTER TABLE public."Post" ALTER "viewCount" SET DEFAULT'
SELECT test.fails(undo(), '23502', :'statement' || ' <value>');
CREATE FUNCTION fill_nothing() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER fill_nothing BEFORE INSERT ON "Post" FOR EACH ROW EXECUTE FUNCTION fill_nothing();
SELECT test.fails(undo(), '23502', :'statement' || ' <value>');
:statement 0;
SELECT undo() \gexec
SELECT test.equal(array_agg("viewCount"), '{0}') FROM "Post";

INSERT INTO "Post" VALUES (71);
INSERT INTO revisions VALUES (71);
SELECT test.fails(undo(), '55000', 'gained rows of public.revisions that refer to it If (?!.*later transactions)');
SELECT test.equal(conflicts(undo()),
'public."Post", row 71: it has gained rows of public.revisions that refer to it, and that table is not audited
Arguments for undo_changes: {"keep_later":["Post.*"],"skip":[]}');
DELETE FROM revisions;
SELECT undo() \gexec

-- These tables are empty when auditing begins. One takes the former name of another table.
ALTER TABLE clients RENAME TO customers;
SELECT test.fails($$SELECT undo_changes('customers', '1', skip => '{clients}')$$, '42P01');
CREATE TABLE clients (id int PRIMARY KEY);
CREATE TABLE jobs (id int PRIMARY KEY);
CREATE TABLE mails (id int PRIMARY KEY);
CREATE TABLE cache (id int PRIMARY KEY);
CREATE TABLE events (id int PRIMARY KEY) PARTITION BY LIST (id);
CREATE TABLE events_1 PARTITION OF events DEFAULT;
SELECT audit_changes(name) FROM unnest('{clients, jobs, mails, cache, events}'::regclass[]) name;
BEGIN;
SELECT format('INSERT INTO %I VALUES (72)', name) FROM unnest('{clients, jobs, mails, cache, events_1, Post}'::text[]) name \gexec
COMMIT;
ALTER TABLE mails RENAME TO old_mails;
SELECT stop_audit_changes('cache');
DROP TABLE clients, jobs, old_mails, cache, events;
SELECT split_part(conflicts(undo()), 'Arguments for undo_changes: ', 2)::jsonb -> 'skip' AS skip \gset
SELECT undo_changes('"Post"', last_entry(), skip => ARRAY(SELECT jsonb_array_elements_text(:'skip')));
SELECT test.equal(array_agg(id), '{70}') FROM "Post";
