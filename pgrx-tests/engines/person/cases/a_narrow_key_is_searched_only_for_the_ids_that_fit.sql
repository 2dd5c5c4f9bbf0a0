-- modules: none
-- Columns of several integer types reference a bigint key. A list of their own type lets PostgreSQL hash it.
SET search_path = public, community_core;
CREATE DOMAIN reference AS integer;
CREATE TABLE users (id bigint PRIMARY KEY);
CREATE TABLE notes (id int PRIMARY KEY, user_id smallint NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE TABLE orders (id int PRIMARY KEY, user_id reference NOT NULL REFERENCES users ON DELETE CASCADE);
SELECT audit_tables(), declare_people('users');
SELECT test.erase_at_commit();
INSERT INTO users VALUES (7), (70000), (7000000000);
INSERT INTO notes VALUES (1, 7);
INSERT INTO orders VALUES (1, 7), (2, 70000);
SELECT test.equal(array_agg((SELECT count(*) FROM export_person_of('users', id::text)) ORDER BY id), '{3,2,1}', 'exported rows') FROM users;
DELETE FROM users;
SELECT test.equal(count(*), 0, 'entries with values') FROM public_audit.audit_log WHERE coalesce(old_data, new_data) IS NOT NULL;
