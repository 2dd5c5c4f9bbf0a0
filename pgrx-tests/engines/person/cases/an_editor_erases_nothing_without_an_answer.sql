-- modules: none
-- slow
\ir ../lines.sql
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE pages (id int PRIMARY KEY, author_id int NOT NULL REFERENCES users, updated_by_id int REFERENCES users,
                    approved_by_user_id int, body text);
CREATE TABLE sections (id int PRIMARY KEY, page_id int NOT NULL REFERENCES pages ON DELETE CASCADE, body text);
SELECT audit_changes(name, erasable => true) FROM unnest('{pages,sections}'::regclass[]) name;
SELECT count(*) FROM declare_people('users');
SELECT test.erase_at_commit();
INSERT INTO users VALUES (1), (2);
INSERT INTO pages VALUES (1, 1, 2, 2, 'deleted'), (2, 1, NULL, 2, 'live');
INSERT INTO sections VALUES (1, 2, 'section');

SELECT hint FROM status() WHERE check_name = 'personal_data' \gexec
SELECT test.equal(test.listed(), 'pages:author_id or approved_by_user_id or updated_by_id sections:page_id');
DELETE FROM pages WHERE id = 1;
DELETE FROM users WHERE id = 2;
SELECT test.equal(string_agg(new_data ->> 'body', ' ' ORDER BY id), 'deleted live section') FROM audit_log;
SELECT test.equal(count(*), 0) FROM verify_erasure('users', '2') WHERE table_name ~ 'sections';
