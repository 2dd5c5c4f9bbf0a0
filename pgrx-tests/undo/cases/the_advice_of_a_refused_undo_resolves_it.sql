-- modules: none
-- Undos are refused because of an excluded NOT NULL column, or of a child table that is not audited.
-- Each succeeds after the step that its error suggests.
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
SELECT test.fails(undo(), '55000', 'inexact');
SELECT audit_tables('{}', skip => '{revisions}', log => 'audit_log');
SELECT undo() \gexec
SELECT test.equal(array_agg("viewCount"), '{0}') FROM "Post";

INSERT INTO "Post" VALUES (71);
INSERT INTO revisions VALUES (71);
SELECT test.fails(undo(), '55000', 'gained rows of public.revisions that refer to it');
DELETE FROM revisions;
SELECT undo() \gexec
SELECT test.equal(array_agg(id), '{70}') FROM "Post";
