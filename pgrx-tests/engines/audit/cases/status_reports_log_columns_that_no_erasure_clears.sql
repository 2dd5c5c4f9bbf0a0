-- modules: none
-- slow
-- The default log gets personal columns, and a custom log has a domain as its actor.
SET search_path = public, community_core;
\ir ../logged_words.sql
\ir ../../../support/hints.sql
CREATE VIEW test.problems AS SELECT * FROM status() WHERE check_name = 'audit_erasable';
CREATE TABLE notes (id int PRIMARY KEY);
SELECT audit_tables();
CREATE DOMAIN login AS varchar(40);
CREATE TABLE trail (id int PRIMARY KEY, "Who" login, email text);
SELECT create_audit_log('trail', erasable => '{Who}');
INSERT INTO trail VALUES (1, '7');
ALTER TABLE public_audit.audit_log ADD "clientIp" inet DEFAULT '192.0.2.1', ADD email text NOT NULL DEFAULT 'ann@example.org',
    ADD server_ip inet DEFAULT '192.0.2.9', ADD sent_email boolean, ADD shop_id int;

SELECT test.offered(hint, 1) FROM test.problems WHERE object ~ 'server_ip' \gexec
SELECT test.equal(count(*), 3, 'reported columns'), string_agg(hint, ';') AS hints FROM test.problems \gset
:hints;
SELECT test.equal(min(object), NULL) FROM test.problems;

SET request.jwt.claims = '{"sub": "7"}';
INSERT INTO notes VALUES (1);
INSERT INTO trail VALUES (2, '7');
SELECT erase_audit_actor('7');
SELECT test.equal(test.logged('192.0.2.1 ann@example.org 192.0.2.9'), '192.0.2.9');
SELECT test.equal(array_agg("Who"::text ORDER BY id), '{7,NULL}', 'the fix helps later entries') FROM trail;
SELECT test.equal(min(detail), NULL) FROM verify_audit();
