-- modules: none
-- slow
\ir ../leftovers.sql
\set other :DBNAME _other
CREATE ROLE :"DBNAME";
CREATE ROLE :"other";
ALTER DATABASE :"DBNAME" OWNER TO :"DBNAME";
SET ROLE :"DBNAME";
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE notes (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE, body text);
SELECT audit_tables();
SELECT declare_people('users');
SELECT test.erase_at_commit();
GRANT USAGE ON SCHEMA public_audit TO :"other";
GRANT INSERT ON public_audit.audit_log TO :"other";
CREATE VIEW warning AS SELECT * FROM status() WHERE check_name = 'erasure_owner';
INSERT INTO users VALUES (1), (2), (3);
INSERT INTO notes VALUES (1, 1, 'Ann'), (2, 2, 'Bob'), (3, 3, 'Cy');
SELECT test.equal(count(*), 0) FROM warning;

RESET ROLE;
ALTER TABLE notes OWNER TO :"other";
SET ROLE :"DBNAME";
SELECT hint FROM warning \gexec
SELECT test.equal(string_agg(object, ' '), 'public.notes') FROM warning;
RESET ROLE;
BEGIN;
SELECT substring(hint FROM 'SELECT community_core[^*]*stays[^*]*') FROM warning \gexec
SELECT test.equal(count(*), 0, 'retained on purpose') FROM warning;
ROLLBACK;
SELECT substring(hint FROM 'ALTER TABLE[^*]*') FROM warning \gexec
DELETE FROM users WHERE id = 1;
SELECT test.equal(count(*), 0), test.equal(test.bodies(), 'Bob Cy') FROM warning;

-- An owner who has the privileges of the log's owner only needs to declare the key.
ALTER TABLE notes OWNER TO CURRENT_USER;
SELECT substring(hint FROM 'SELECT community_core[^*]*') FROM warning \gexec
DELETE FROM users WHERE id = 2;
SELECT test.equal(count(*), 0), test.equal(test.bodies(), 'Cy') FROM warning;
REASSIGN OWNED BY :"DBNAME" TO CURRENT_USER;
DROP OWNED BY :"DBNAME", :"other";
DROP ROLE :"DBNAME", :"other";
