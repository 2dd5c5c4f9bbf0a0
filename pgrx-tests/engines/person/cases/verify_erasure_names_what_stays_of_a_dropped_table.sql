-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
INSERT INTO users VALUES (1), (2);
CREATE TABLE tasks (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, body text);
INSERT INTO tasks VALUES (1, 1, 'older than the recording');
SELECT audit_tables();
SELECT declare_people('users');
SELECT test.erase_at_commit();
INSERT INTO tasks VALUES (2, 2, 'handed on');
UPDATE tasks SET user_id = 1, body = 'new';
DROP TABLE tasks;
DELETE FROM users WHERE id = 1;
SELECT test.equal(sum(count), 1) FROM verify_erasure('users', '1') WHERE table_name = 'public.tasks';
CALL maintain();
SELECT test.equal(min(detail), NULL) FROM status() WHERE level = 'error';
\set said `psql -qXAt -c "SELECT community_core.verify_erasure('users', '1')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*public.tasks.* 1 of its rows', :'said');

-- The hint ends the warning.
CREATE TABLE tasks (id int PRIMARY KEY);
SELECT audit_tables('{tasks}');
SELECT erase_audit_record('tasks', '1');
DROP TABLE tasks;
\set said `psql -qXAt -c "SELECT community_core.verify_erasure('users', '1')" 2>&1`
SELECT test.holds(:'said' !~ 'WARNING', :'said');
