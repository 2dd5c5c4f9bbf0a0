-- modules: none
-- slow
-- Other rows reference talks too, so that table is only listed. It can still be declared.
\ir ../answers.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE rooms (id int PRIMARY KEY);
CREATE TABLE talks (id int PRIMARY KEY, room_id int REFERENCES rooms, body text);
CREATE TABLE slots (id int PRIMARY KEY, talk_id int REFERENCES talks);
CREATE TABLE speakers (id int PRIMARY KEY, talk_id int REFERENCES talks, user_id int NOT NULL REFERENCES users, created_at timestamp,
                       UNIQUE (talk_id, user_id));
CREATE TABLE desks (id int PRIMARY KEY, room_id int REFERENCES rooms);
CREATE TABLE visits (id int PRIMARY KEY, room_id int REFERENCES rooms, user_id int NOT NULL REFERENCES users, created_at timestamp);
CREATE TABLE complaints (id int PRIMARY KEY, room_id int REFERENCES rooms, user_id int NOT NULL REFERENCES users, body text);
SELECT audit_tables();
SELECT declare_people('users');
SELECT test.erase_at_commit();
SELECT hint FROM test.asked \gexec
SELECT test.equal(detail, '') FROM test.asked;
SELECT test.holds(detail ~ 'public.talks', detail) FROM status() WHERE check_name = 'personal_data_left_out';
SELECT declare_rows('talks', 'speakers.talk_id', 'own');
SELECT test.equal(test.listed(), NULL, 'the slots of a talk are not offered to each of its speakers');
INSERT INTO users VALUES (1), (2);
INSERT INTO talks VALUES (1, NULL, 'hers'), (2, NULL, 'shared');
INSERT INTO speakers VALUES (1, 1, 1), (2, 2, 1), (3, 2, 2);
DELETE FROM speakers WHERE user_id = 1;
DELETE FROM users WHERE id = 1;
SELECT test.equal(string_agg(new_data ->> 'body', ' '), 'shared') FROM public_audit.audit_log;
