-- modules: none
-- slow
-- Three audited tables have columns such as "performedBy" and "sortBy", without foreign keys.
-- status() is read, and a user whose id is in these columns is deleted.
SET search_path = public, community_core;
CREATE TABLE "User" (id text PRIMARY KEY);
CREATE TABLE events (id int PRIMARY KEY, "performedBy" text, "sortBy" text, "dividedBy" int);
CREATE TABLE notes (id int PRIMARY KEY, created_by_id text, body text);
CREATE TABLE posts (id int PRIMARY KEY, "authorId" text);
SELECT count(*) FROM audit_tables();
SELECT count(*) FROM declare_people('"User"');
SELECT test.erase_at_commit();
CREATE VIEW asked AS
SELECT array_agg(found[1] ORDER BY found[1]) FROM status(), regexp_matches(detail, '(\w+) looks like a person''s id', 'g') found;
SELECT test.equal((TABLE asked), '{authorId,created_by_id,performedBy}');

INSERT INTO "User" VALUES ('ada');
INSERT INTO events VALUES (1, 'ada', 'ada');
INSERT INTO notes VALUES (1, 'ada', 'Quince Lane');
DELETE FROM notes;
DELETE FROM "User";
SELECT test.equal(array_agg(column_name || ':' || found_in), '{performedBy:log,performedBy:table,created_by_id:log}')
FROM verify_erasure('"User"', 'ada');

SELECT hint FROM status() WHERE check_name = 'personal_data' \gexec
SELECT declare_personal_data('notes', 'created_by_id');
SELECT declare_personal_data('posts', 'authorId', holds => 'nobody');
SELECT declare_rows('events', 'performedBy', 'no');
SELECT test.equal(count(*), 0, 'questions') FROM status() WHERE check_name = 'personal_data';
