-- modules: none
-- slow
-- Rails' rich_texts and Django's tags reference users, posts and teams, which all have a row 1. Ada wrote post 1.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE teams (id int PRIMARY KEY);
CREATE TABLE blog_post (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE TABLE django_content_type (id int PRIMARY KEY, app_label text, model text);
CREATE TABLE rich_texts (id int PRIMARY KEY, record_type text, record_id bigint, body text);
CREATE TABLE tags (id int PRIMARY KEY, content_type_id int, object_id text, body text);
SELECT count(*) FROM audit_tables();
SELECT count(*) FROM declare_people('users');
SELECT test.erase_at_commit();
SELECT declare_rows('rich_texts', 'record_id', 'own'), declare_rows('tags', 'object_id', 'own');
INSERT INTO django_content_type VALUES (1, 'app', 'user'), (2, 'blog', 'post'), (3, 'app', 'team');
INSERT INTO users VALUES (1), (2);
INSERT INTO blog_post VALUES (1, 1), (2, 2);
INSERT INTO rich_texts VALUES (1, 'User', 1, 'bio'), (2, 'BlogPost', 1, 'diary'), (3, 'Team', 1, 'team'), (4, 'BlogPost', 2, 'bob');
INSERT INTO tags VALUES (1, 1, '1', 'vip'), (2, 2, '1', 'health'), (3, 3, '1', 'sales');
SELECT test.equal(string_agg(data ->> 'body', ' ' ORDER BY data ->> 'body'), 'bio diary health vip') FROM export_person_of('users', '1');
SELECT test.equal(string_agg(detail, '; '), NULL) FROM status() WHERE check_name IN ('personal_data', 'attachment');

DELETE FROM rich_texts WHERE id = 2;
DELETE FROM users WHERE id = 1;
CREATE VIEW test.logged AS SELECT string_agg(DISTINCT coalesce(old_data, new_data) ->> 'body', ' ') FROM public_audit.audit_log;
SELECT test.equal((TABLE test.logged), 'bob sales team');

-- The entries of a dropped table are erased through each of its parents.
INSERT INTO rich_texts VALUES (5, 'User', 2, 'about bob');
DROP TABLE rich_texts;
DELETE FROM users;
SELECT test.equal((TABLE test.logged), 'sales team');
