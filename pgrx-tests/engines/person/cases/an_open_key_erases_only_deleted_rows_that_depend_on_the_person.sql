-- modules: none
-- Each kind of undeclared key has a live row 1 and a deleted row 2. Ada has also invited Bob, who has left.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, inviter_id int REFERENCES users ON DELETE CASCADE);
SELECT count(*) FROM declare_people('users');
CREATE TABLE cascading (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE);
CREATE TABLE required (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
CREATE TABLE nullable (id int PRIMARY KEY, user_id int REFERENCES users);
CREATE TABLE cleared (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL);
CREATE TABLE loose (id int PRIMARY KEY, user_id int NOT NULL);
SELECT count(*) FROM audit_tables();
INSERT INTO users VALUES (1, NULL), (2, 1);
SELECT format('INSERT INTO %s VALUES (1, 1), (2, 1); DELETE FROM %1$s WHERE id = 2', name)
FROM unnest('{cascading,required,nullable,cleared,loose}'::text[]) AS name \gexec
DELETE FROM users WHERE id = 2;
CREATE VIEW test.erased AS
SELECT string_agg(DISTINCT table_name || record_id, ' ') FROM public_audit.audit_log WHERE coalesce(old_data, new_data) IS NULL;
SELECT count(*) FROM erase_person('users', '1');
SELECT test.equal((TABLE test.erased), 'cascading2 required2 users1');

-- The erasure has stayed queued for the answers.
SELECT declare_rows(name, 'user_id', 'no') FROM unnest('{nullable,cleared,loose}'::regclass[]) AS name;
SELECT declare_rows('required', 'user_id', 'own');
CALL maintain();
SELECT test.equal((TABLE test.erased), 'cascading2 nullable2 required1 required2 users1');
