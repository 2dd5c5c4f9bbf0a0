-- modules: none
-- slow
-- Cart lines reference their cart by a token, which audit_tables excludes as a secret. The answers
-- that status() offers are tried, and then a user is deleted.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE carts (id int PRIMARY KEY, token text UNIQUE, pin text, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE TABLE lines (id int PRIMARY KEY, cartToken text NOT NULL REFERENCES carts (token) ON DELETE CASCADE, body text);
SELECT audit_tables(exclude => '{carts.pin}');
SELECT declare_people('users');
SELECT declare_rows('lines', 'carttoken', 'own');
CREATE VIEW question AS SELECT detail, hint FROM status() WHERE check_name = 'personal_data';

SELECT test.equal(count(*), 1, 'questions about lines.carttoken') FROM question WHERE detail ~ '"carttoken", which the recording of public.lines excludes';
BEGIN;
SELECT substring(hint FROM 'may stay: ([^;]*)') FROM question \gexec
SELECT test.equal(min(detail), NULL) FROM question;
ROLLBACK;

SELECT substring(hint FROM 'no secret: (.*); if the entries') FROM question \gexec
SELECT test.equal(count(*), 1, 'questions about carts.token') FROM question WHERE detail ~ '"token", which the recording of public.carts excludes';
SELECT substring(hint FROM 'no secret: (.*); if the entries') FROM question \gexec
SELECT audit_tables();
SELECT test.erase_at_commit();
SELECT test.equal(count(*), 0, 'warnings and errors in status()') FROM status() WHERE level <> 'ok' AND check_name <> 'maintenance';

INSERT INTO users VALUES (1), (2);
INSERT INTO carts VALUES (1, 'a', '1234', 1), (2, 'b', '5678', 2);
INSERT INTO lines VALUES (1, 'a', 'Ann'), (2, 'b', 'Bob');
DELETE FROM carts;
DELETE FROM users WHERE id = 1;
SELECT test.equal(string_agg(new_data ->> 'body', ' '), 'Bob'), test.equal(count(new_data -> 'pin'), 0, 'entries with the excluded pin')
FROM public_audit.audit_log;
