-- modules: none
-- One of a user's audited posts moves to another partition, which changes its key, and the
-- partition of the other is dropped. Then the user is deleted.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE posts (id int, year int, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, body text, PRIMARY KEY (id, year))
    PARTITION BY LIST (year);
CREATE TABLE posts_1 PARTITION OF posts FOR VALUES IN (1);
CREATE TABLE posts_2 PARTITION OF posts FOR VALUES IN (2);
CREATE TABLE posts_3 PARTITION OF posts FOR VALUES IN (3);
SELECT audit_changes('posts', erasable => true);
SELECT count(*) FROM declare_people('users');
SELECT test.erase_at_commit();
INSERT INTO users VALUES (1), (2);
INSERT INTO posts VALUES (1, 1, 1, 'dropped'), (2, 2, 1, 'moved'), (3, 1, 2, 'other');
UPDATE posts SET year = 3 WHERE id = 2;
DROP TABLE posts_1;
DELETE FROM users WHERE id = 1;
SELECT test.equal(string_agg(coalesce(new_data, old_data) ->> 'body', ' '), 'other') FROM audit_log;
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();
