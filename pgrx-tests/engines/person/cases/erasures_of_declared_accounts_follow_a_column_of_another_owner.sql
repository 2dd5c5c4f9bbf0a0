-- modules: none
-- notes.user_id has no foreign key, and its table has a different owner than auth.users.
SET search_path = public, community_core;
CREATE SCHEMA auth;
CREATE TABLE auth.users (id uuid PRIMARY KEY);
ALTER TABLE auth.users OWNER TO pg_database_owner;
GRANT USAGE ON SCHEMA auth TO pg_database_owner;
CREATE TABLE notes (id int PRIMARY KEY, user_id uuid, body text);
SELECT audit_tables('{notes}'), declare_personal_data('notes', 'user_id');
SELECT declare_people('auth.users');
CREATE VIEW logged AS
SELECT string_agg(coalesce(old_data, new_data) ->> 'body', ' ') AS bodies FROM public_audit.audit_log;
INSERT INTO auth.users VALUES (test.id(1)), (test.id(2));
INSERT INTO notes VALUES (1, test.id(1), 'hers'), (2, test.id(2), 'his');

DELETE FROM auth.users WHERE id = test.id(1);
SELECT test.equal(bodies, 'his', 'after the deletion') FROM logged;
DELETE FROM notes WHERE id = 1;
CALL maintain();
SELECT test.equal(bodies, 'his', 'after the repetition') FROM logged;

SELECT erase_person('auth.users', test.id(2)::text);
SELECT test.equal(bodies, NULL, 'after erase_person') FROM logged;
