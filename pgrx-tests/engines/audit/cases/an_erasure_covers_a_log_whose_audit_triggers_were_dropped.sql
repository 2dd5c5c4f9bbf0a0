-- modules: none
SET search_path = public, community_core;
CREATE TABLE letters (id int PRIMARY KEY, body text);
SELECT audit_changes('letters', erasable => true);
INSERT INTO letters VALUES (1, 'private'), (2, 'other');
SELECT format('DROP TRIGGER %I ON letters', tgname) FROM pg_trigger WHERE tgrelid = 'letters'::regclass \gexec
CREATE SCHEMA side;
CREATE TABLE side.notes (id int PRIMARY KEY);
SELECT audit_changes('side.notes');
SELECT audit_changes('letters', 'side.audit_log', erasable => true);
DELETE FROM letters WHERE id = 1;

SELECT test.equal(sum(erased), 2, 'one entry in each log') FROM erase_audit_record('letters', '1');
SELECT test.equal(string_agg(new_data ->> 'body', ','), 'other') FROM public.audit_log;
