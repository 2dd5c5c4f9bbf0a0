-- modules: none
-- slow
\ir ../lines.sql
SET search_path = public, community_core;
CREATE TABLE users (id bigint PRIMARY KEY, name text);
CREATE TABLE invoices (id int PRIMARY KEY, approved_by bigint REFERENCES users ON DELETE SET NULL, body text);
CREATE TABLE tickets (id int PRIMARY KEY, owner_id bigint REFERENCES users, body text);
CREATE TABLE comments (id int PRIMARY KEY, created_by bigint NOT NULL REFERENCES users, body text);
CREATE TABLE versions (id int PRIMARY KEY, comment_id int NOT NULL REFERENCES comments, body text);
CREATE TABLE logins (id int PRIMARY KEY, "targetUserId" bigint, body text);
CREATE TABLE devices (id int PRIMARY KEY, login_id int, body text);
CREATE TABLE prices (id int PRIMARY KEY, body text);
SELECT audit_changes(t, erasable => true) FROM unnest('{users,invoices,tickets,comments,versions,logins,devices,prices}'::regclass[]) t;
SELECT count(*) FROM declare_people('users');
SELECT test.erase_at_commit();
CREATE VIEW gaps AS SELECT * FROM status() WHERE check_name = 'personal_data';
CREATE VIEW logged AS SELECT string_agg(DISTINCT image ->> 'body', ' ') AS texts FROM audit_log, unnest(ARRAY[old_data, new_data]) image;
SELECT test.equal(count(*), 1), test.equal(min(value), 6),
       test.holds(min(detail) ~ 'logins.targetUserId.*comments.created_by.*invoices.approved_by.*tickets.owner_id.*versions.*devices', min(detail))
FROM gaps;
SELECT test.holds(detail ~ 'prices', detail) FROM status() WHERE check_name = 'personal_data_left_out';

SELECT declare_personal_data('logins', 'targetUserId', exported => false), declare_parent('devices', 'login_id', 'logins');
SELECT test.fails($$SELECT declare_parent('devices', 'login_id', 'gaps')$$, '42809');
ALTER TABLE logins RENAME TO sessions;
INSERT INTO users VALUES (1, 'Ada');
INSERT INTO invoices VALUES (1, 1, 'invoice');
INSERT INTO tickets VALUES (1, 1, 'ticket');
INSERT INTO comments VALUES (1, 1, 'comment');
INSERT INTO versions VALUES (1, 1, 'version');
INSERT INTO sessions VALUES (1, 1, 'login');
INSERT INTO devices VALUES (1, 1, 'device');
SELECT test.fails($$SELECT export_person_of('users', '1')$$, '55000', 'comments.created_by');
BEGIN;
UPDATE tickets SET owner_id = NULL;
DELETE FROM versions;
DELETE FROM comments;
DELETE FROM devices;
DELETE FROM sessions;
DELETE FROM users;
COMMIT;
SELECT test.equal(texts, 'invoice ticket') FROM logged;

SELECT declare_personal_data('sessions', 'targetUserId');
SELECT hint FROM gaps \gexec
SELECT declare_rows(t, c, 'own') FROM test.lines;
SELECT test.equal(count(*), 0) FROM status() WHERE check_name IN ('personal_data', 'attachment');
SELECT test.holds(undeclare_personal_data('devices', 'login_id'));
SELECT test.holds(detail ~ 'no erasure reaches the recording of public.devices', detail) FROM status() WHERE check_name = 'personal_data_left_out';
SELECT test.equal(count(*), 0) FROM verify_audit();
