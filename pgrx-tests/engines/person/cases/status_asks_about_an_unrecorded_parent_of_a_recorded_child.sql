-- modules: none
-- slow
\ir ../answers.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE "Chat's_sessions" (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
CREATE TABLE messages (id int PRIMARY KEY, session_id int NOT NULL REFERENCES "Chat's_sessions", body text);
SELECT audit_tables();
SELECT declare_people('users');
SELECT declare_personal_data('"Chat''s_sessions"', 'user_id');
SELECT test.reply('messages', 'own');
SELECT hint FROM test.asked \gexec
SELECT test.holds(detail ~ '^public.messages.session_id leads .*Chat.*no erasable recording', detail) FROM test.asked;

BEGIN;
SELECT test.answer('nobody');
SELECT test.equal(detail, '') FROM test.asked;
ROLLBACK;
BEGIN;
SELECT audit_changes('"Chat''s_sessions"', erasable => false);
SELECT test.answer('erasable');
SELECT test.equal(detail, '') FROM test.asked;
ROLLBACK;
SELECT test.answer('audit_tables');
SELECT test.erase_at_commit();
SELECT test.equal(detail, '') FROM test.asked;

INSERT INTO users VALUES (1), (2);
INSERT INTO "Chat's_sessions" VALUES (3, 1), (4, 2);
INSERT INTO messages VALUES (5, 3, 'hers'), (6, 4, 'his');
DELETE FROM messages;
DELETE FROM "Chat's_sessions";
DELETE FROM users WHERE id = 1;
SELECT test.equal(string_agg(coalesce(old_data, new_data) ->> 'body', ' '), 'his his') FROM public_audit.audit_log;
