-- modules: none
-- The audited table logins has no primary key, so its entries cannot be erased. A user with one
-- login is deleted.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE logins (user_id int REFERENCES users ON DELETE CASCADE, place text);
SELECT count(*) FROM audit_tables('{users,logins}');
SELECT audit_changes('logins', erasable => false);
SELECT count(*) FROM declare_people('users');
SELECT test.erase_at_commit();
INSERT INTO users VALUES (1), (2);
INSERT INTO logins VALUES (1, 'Oslo'), (2, 'Rome');
DELETE FROM users WHERE id = 1;
SELECT test.equal(array_agg(found::text), '{"(public.logins,user_id,log,2)"}') FROM verify_erasure('users', '1') found;
