-- modules: none
-- The audited table photos gets another owner, who may only append to the log. Ada is deleted, and her draft afterwards.
SET search_path = public, community_core;
SELECT current_database() || '_site' AS site, current_database() || '_uploads' AS uploads \gset
BEGIN;
CREATE ROLE :site;
CREATE ROLE :uploads;
ALTER DATABASE :"DBNAME" OWNER TO :site;
SET ROLE :site;
CREATE TABLE users (id int PRIMARY KEY, name text);
CREATE TABLE albums (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE TABLE photos (id int PRIMARY KEY, album_id int NOT NULL REFERENCES albums ON DELETE CASCADE, body text);
CREATE TABLE drafts (id int PRIMARY KEY, user_id int, body text);
SELECT audit_tables(), declare_people('users');
SELECT test.erase_at_commit();
SELECT declare_rows('photos', 'album_id', 'own'), declare_rows('drafts', 'user_id', 'shared');
INSERT INTO users VALUES (1, 'ada');
INSERT INTO albums VALUES (1, 1);
INSERT INTO photos VALUES (1, 1, 'photo');
INSERT INTO drafts VALUES (1, 1, 'draft');
COMMIT;
RESET ROLE;
BEGIN;
ALTER TABLE photos OWNER TO :uploads;
GRANT ALL ON photos TO :site;
GRANT USAGE ON SCHEMA public_audit TO :uploads;
GRANT INSERT ON public_audit.audit_log TO :uploads;
COMMIT;
\ir ../removal_functions.sql

SET ROLE :site;
DELETE FROM users;
DELETE FROM drafts;
CALL maintain();
RESET ROLE;
SELECT test.logged('body') AS bodies, count(*) FILTER (WHERE task ~ 'repeat_erasures|find_leftovers') AS tasks, concat(string_agg(problem, ' ')) AS problems
FROM community_state.maintenance \gset

-- Roles belong to the whole server.
REASSIGN OWNED BY :site, :uploads TO CURRENT_USER;
DROP OWNED BY :site, :uploads;
DROP ROLE :site, :uploads;
SELECT test.equal(:'problems'::text, ''), test.equal(:tasks, 2, 'finished searches'), test.equal(:'bodies'::text, 'photo');
