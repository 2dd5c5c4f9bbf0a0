-- modules: none
-- slow
-- The log gets a tenant column. Then it is lost, as in a dump without its schema.
SET search_path = public, community_core;
\ir ../logged_words.sql
CREATE TABLE "Risks" (id int PRIMARY KEY, firm_id int, title text, memo text);
CREATE TABLE flags (id int PRIMARY KEY, firm_id int, region_id int);
SELECT audit_tables(exclude => '{Risks.memo}');
INSERT INTO "Risks" VALUES (1, 4, 'Flood');
SELECT clock_timestamp() AS earlier \gset
ALTER TABLE public_audit.audit_log ADD firm_id int, ADD region_id int DEFAULT 1;
SELECT test.equal(count(*), 2, 'notes') FROM audit_tables(exclude => '{Risks.memo}') WHERE note ~ 'firm_id' AND note !~ 'region_id';
SELECT test.equal(min(note), 'an undo cannot restore memo') FROM audit_tables('{Risks}');
UPDATE "Risks" SET title = 'Fire';
INSERT INTO flags VALUES (1, 4);
SELECT test.equal(array_agg(table_name), '{Risks}') FROM public_audit.audit_log WHERE firm_id = 4;
SELECT test.equal(count(*), 1, 'the history has no gap') FROM audit_table_at('"Risks"', :'earlier');

SET community_core.follow_ddl = off;
DROP SCHEMA public_audit CASCADE;
RESET community_core.follow_ddl;
SELECT test.equal(count(*), 2, 'defects') FROM audit_tables() WHERE NOT recorded AND note ~ 'lost its log';
SELECT test.holds(recorded) FROM audit_tables('{flags}');
SELECT test.fails(format($$SELECT audit_table_at('flags', %L)$$, :'earlier'), '55000');
SELECT test.equal(array_agg(recorded), '{f,t}', 'the new log lacks a column of Risks') FROM audit_tables();
SELECT hint FROM status() WHERE check_name = 'attachment' \gexec
INSERT INTO "Risks" VALUES (2, 4, 'Hail', 'Medlar');
SELECT test.equal(test.logged('Hail Medlar'), 'Hail');
SELECT test.equal(erased, 1, 'erasable entries') FROM erase_audit_record('"Risks"', '2');
SELECT test.equal(min(detail), NULL) FROM status() WHERE level <> 'ok' AND check_name NOT IN ('maintenance', 'backup_role');
