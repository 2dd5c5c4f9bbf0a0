-- modules: none
-- The pages of Ada and Bob change their primary keys twice. Ada then takes over Bob's page, and is
-- deleted.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
INSERT INTO users VALUES (1), (2);
CREATE TABLE pages (slug text PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE, body text);
SELECT audit_tables();
SELECT declare_people('users');
SELECT test.erase_at_commit();
INSERT INTO pages VALUES ('a', 1, 'ADA1'), ('b', 2, 'BOB1');
UPDATE pages SET slug = slug || '2';
UPDATE pages SET body = 'ADA2' WHERE user_id = 1;
UPDATE pages SET slug = slug || '3';
UPDATE pages SET user_id = 1;
DELETE FROM users WHERE id = 1;
SELECT test.equal(bool_or(l::text ~ 'ADA'), false), test.equal(bool_or(l::text ~ 'BOB1'), true) FROM public_audit.audit_log l;
