-- Records every table of schema public, declares `users` as the people, and defines views of the log and of the open questions.
SET search_path = public, community_core;
SELECT audit_changes(oid, erasable => true) FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind = 'r';
SELECT count(*) FROM declare_people('users');
SELECT test.erase_at_commit();
CREATE VIEW test.logged AS
SELECT string_agg(DISTINCT nullif(image ->> 'body', ''), ' ') AS texts FROM audit_log, unnest(ARRAY[old_data, new_data]) image;
CREATE VIEW test.questions AS SELECT * FROM status() WHERE check_name = 'personal_data';
CREATE FUNCTION test.remains(id text) RETURNS text
RETURN (SELECT string_agg(format('%s.%s %s %s', substr(table_name, 8), column_name, found_in, count), ', ') FROM verify_erasure('users', id));
CREATE FUNCTION test.exported(id text) RETURNS text
RETURN (SELECT string_agg(DISTINCT data ->> 'body', ' ') FROM export_person_of('users', id));
