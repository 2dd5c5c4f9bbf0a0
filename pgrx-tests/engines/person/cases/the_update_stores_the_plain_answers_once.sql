-- release: 0.14.0
-- slow
-- Release 0.14.0 has declared patrons, and exported the other tables without a question. Patron 2 waits for her erasure.
SET search_path = public, community_core;
CREATE TABLE patrons (id int PRIMARY KEY, body text);
CREATE TABLE wishes (id int PRIMARY KEY, patron_id int NOT NULL REFERENCES patrons ON DELETE CASCADE, body text);
CREATE TABLE wards (id int PRIMARY KEY, carer_patron_id int NOT NULL REFERENCES patrons, body text);
CREATE TABLE password_resets (id int PRIMARY KEY, patron_id int NOT NULL REFERENCES patrons ON DELETE CASCADE, body text);
SELECT count(*) FROM audit_tables('{patrons,wishes,wards,password_resets}');
CREATE TRIGGER "Person_deleted" AFTER UPDATE OR DELETE ON patrons FOR EACH ROW
EXECUTE FUNCTION person_deleted('{"key":"id","deleted_if":"(t.body = ''gone''::text)"}');
INSERT INTO patrons VALUES (1, 'ada'), (2, 'bea');
INSERT INTO wishes VALUES (1, 1, 'tea'), (2, 2, 'a pony');
INSERT INTO password_resets VALUES (1, 2, 'by phone');
UPDATE patrons SET body = 'gone' WHERE id = 2;

ALTER EXTENSION community_core UPDATE;
CREATE VIEW test.answered AS SELECT string_agg(table_name, ' ') FROM personal_data() WHERE exported AND table_name ~ 'patrons|wishes|wards|flags';
SELECT test.equal((TABLE test.answered), 'public.patrons public.wishes');
SELECT test.equal(string_agg(data ->> 'body', ' '), 'ada tea') FROM export_person_of('patrons', '1');

CREATE TABLE flags (id int PRIMARY KEY, patron_id int NOT NULL REFERENCES patrons ON DELETE CASCADE);
SELECT count(*) FROM migrate_modules();
SELECT test.equal((TABLE test.answered), 'public.patrons public.wishes');

UPDATE community_state.waiting_erasure SET due_at = now() WHERE people = 'patrons'::regclass;
SELECT repeat_erasures();
SELECT test.equal(string_agg(key, ' '), '1') FROM audit_feed('wishes') WHERE changes IS NOT NULL;

-- A table that now looks secret has no answer. The erasure waits for it, also beyond its 30 days.
UPDATE community_state.erasure SET erased_at = now() - interval '40 days', searched_at = now() - interval '2 days' WHERE people = 'patrons'::regclass;
SELECT repeat_erasures();
SELECT test.equal(count(*), 1, 'entries before the answer') FROM audit_feed('password_resets') WHERE changes IS NOT NULL;
SELECT declare_rows('password_resets', 'patron_id', 'own');
SELECT repeat_erasures();
SELECT test.equal(count(*), 0, 'entries after the answer') FROM audit_feed('password_resets') WHERE changes IS NOT NULL;
