-- modules: none
-- Ada's erasure stores the key of her booking, which outlives her. The table then gets an owner who cannot read the log.
SET search_path = public, community_core;
SELECT current_database() || '_site' AS site, current_database() || '_desk' AS desk \gset
CREATE ROLE :site;
CREATE ROLE :desk;
ALTER DATABASE :"DBNAME" OWNER TO :site;
SET ROLE :site;
CREATE TABLE users (id int PRIMARY KEY, name text);
CREATE TABLE bookings (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL);
CREATE TABLE drafts (id int PRIMARY KEY, user_id int, body text);
SELECT audit_tables(), declare_people('users');
SELECT test.erase_at_commit();
SELECT declare_rows('bookings', 'user_id', 'own'), declare_rows('drafts', 'user_id', 'shared');
INSERT INTO users VALUES (1, 'ada');
INSERT INTO bookings VALUES (1, 1);
INSERT INTO drafts VALUES (1, 1, 'draft');
DELETE FROM users;
DELETE FROM drafts;
RESET ROLE;
BEGIN;
ALTER TABLE bookings OWNER TO :desk;
GRANT USAGE ON SCHEMA public_audit TO :desk;
GRANT INSERT ON public_audit.audit_log TO :desk;
COMMIT;
\ir ../removal_functions.sql

SET ROLE :site;
CALL maintain();
RESET ROLE;
SELECT concat(test.logged('body')) AS bodies, concat(string_agg(problem, ' ')) AS problems FROM community_state.maintenance \gset

-- Roles belong to the whole server.
REASSIGN OWNED BY :site, :desk TO CURRENT_USER;
DROP OWNED BY :site, :desk;
DROP ROLE :site, :desk;
SELECT test.equal(:'problems'::text, ''), test.equal(:'bodies'::text, '');
