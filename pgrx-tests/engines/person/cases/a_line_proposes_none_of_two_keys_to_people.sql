-- modules: none
-- Ada has blocked Bob, who must not get that row in an export. No name shows which key is his.
\ir ../lines.sql
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE blocks (id int PRIMARY KEY, object_id int NOT NULL REFERENCES users, subject_id int NOT NULL REFERENCES users);
CREATE TABLE reports (id int PRIMARY KEY, reported_user_id int NOT NULL REFERENCES users, reported_by int NOT NULL REFERENCES users);
SELECT declare_people('users');
INSERT INTO users VALUES (1), (2);
INSERT INTO blocks VALUES (1, 2, 1);
SELECT test.equal(test.listed(), 'blocks:object_id or subject_id reports:reported_user_id or reported_by');
SELECT test.fails($$SELECT test.reply('blocks', 'own')$$, '22023', 'which key');
SELECT test.reply('reports', 'no'), declare_rows('blocks', 'subject_id', 'own');
SELECT test.equal(test.listed(), NULL), test.equal(string_agg(table_name, ' '), 'public.users') FROM export_person_of('users', '2');
