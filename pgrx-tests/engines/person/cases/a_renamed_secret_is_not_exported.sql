-- modules: none
-- Three secrets get plain names: one that a declaration has seen, one that was added later, and one that a plain answer has seen.
SET search_path = public, community_core;
\ir ../follow_hint.sql
CREATE TABLE users (id int PRIMARY KEY, password_hash text);
CREATE TABLE hooks (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users, password_hash text);
SELECT declare_people('users'), declare_personal_data('hooks', 'user_id');
INSERT INTO users VALUES (1, 'x');
INSERT INTO hooks VALUES (1, 1, 'x');
CREATE VIEW test.exported AS SELECT string_agg(DISTINCT name, ', ') AS names FROM export_person_of('users', '1'), jsonb_object_keys(data) AS name;

ALTER TABLE hooks RENAME password_hash TO pw;
SELECT test.equal(names, 'id, user_id') FROM test.exported;
ALTER TABLE hooks ADD api_token text;
CALL test.end_refusal('ALTER TABLE hooks RENAME api_token TO ticket');
ALTER TABLE users RENAME password_hash TO password_digest;
ALTER TABLE users RENAME password_digest TO pw;
SELECT declare_personal_data('users', 'id');
SELECT declare_rows('hooks', 'user_id', 'own');
SELECT test.equal(names, 'id, user_id') FROM test.exported;

SELECT declare_personal_data('hooks', 'user_id', covers => '{pw}');
SELECT test.equal(names, 'id, pw, user_id') FROM test.exported;

CREATE TABLE devices (id int PRIMARY KEY, password_hash text);
CREATE TABLE logins (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users, device_id int REFERENCES devices);
SELECT declare_personal_data('logins', 'user_id'), declare_personal_data('logins', 'device_id', holds => 'owned');
INSERT INTO devices VALUES (1, 'x');
INSERT INTO logins VALUES (1, 1, 1);
SELECT test.fails('ALTER TABLE devices RENAME password_hash TO digest', '55000', 'such as digest_secret');
ALTER TABLE devices RENAME password_hash TO digest_secret;
SELECT test.equal(data, '{"id": 1}') FROM export_person_of('users', '1') WHERE table_name = 'public.devices';
