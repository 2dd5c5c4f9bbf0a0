-- modules: none
-- slow
\ir ../leftovers.sql
CREATE TABLE users (id int PRIMARY KEY, body text);
CREATE TABLE "Ann's posts" (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE, body text);
CREATE TABLE photos (id int PRIMARY KEY, post_id int NOT NULL REFERENCES "Ann's posts" ON DELETE CASCADE, body text);
CREATE TABLE drafts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, body text);
INSERT INTO users VALUES (2, 'Bob');
INSERT INTO drafts VALUES (1, 2, 'older'), (2, 2, 'older');
SELECT audit_tables();
SELECT declare_people('users');
CREATE VIEW warning AS SELECT * FROM status() WHERE check_name = 'personal_data_in_log';
CREATE VIEW logged AS SELECT string_agg(coalesce(new_data, old_data) ->> 'body', ' ' ORDER BY id) AS bodies FROM public_audit.audit_log;

INSERT INTO users VALUES (1, 'Ann');
INSERT INTO "Ann's posts" VALUES (1, 2, 'Bob'), (2, NULL, 'guest');
INSERT INTO photos VALUES (1, 1, 'Bob');
UPDATE "Ann's posts" SET user_id = 1, body = 'Ann' WHERE id = 1;
UPDATE photos SET body = 'Ann';
DELETE FROM "Ann's posts" WHERE id = 2;
SELECT test.equal(test.leftovers(), '');

CALL test.delete_unnoticed(1);
CALL test.let_a_day_pass();
CALL maintain();
SELECT test.equal(count(*), 3), test.equal(sum(value)::int, 6) FROM warning;
SELECT hint FROM warning \gexec
SELECT test.equal(test.leftovers(), $$"Ann's posts" 2/0, photos 2/0, users 2/0$$);

-- The call searches anew, so a person who was only missing for a while loses nothing.
BEGIN;
INSERT INTO users VALUES (1, 'Ann');
SELECT test.equal(settle_leftovers('photos', 'erase_departed'), 0);
ROLLBACK;

SELECT test.fails($$SELECT settle_leftovers('photos', 'erase')$$, '22023', 'erase_departed'),
       test.fails($$SELECT settle_leftovers('"photos', 'erase_departed')$$, '22023', 'is not a table with personal data'),
       test.fails($$SELECT settle_leftovers(NULL, 'erase_departed')$$, '22004');
BEGIN;
GRANT USAGE ON SCHEMA community_core TO pg_monitor;
GRANT EXECUTE ON FUNCTION settle_leftovers TO pg_monitor;
SET ROLE pg_monitor;
SELECT test.fails($$SELECT settle_leftovers('photos', 'accept_unknown')$$, '42501', 'audit_log');
ROLLBACK;
SELECT set_option('public_audit.audit_log', 'hold', 'a lawsuit');
SELECT test.fails($$SELECT settle_leftovers('photos', 'erase_departed')$$, '55000', 'hold');
SELECT set_option('public_audit.audit_log', 'hold', NULL);

-- The parent is settled before its child. The entries from Bob's time stay.
SELECT test.offered(hint, 1) FROM warning ORDER BY object COLLATE "C" \gexec
SELECT test.equal(count(*), 0) FROM warning;
SELECT test.equal(test.leftovers(), ''), test.equal(bodies, 'Bob guest Bob guest') FROM logged;

-- An acceptance covers only the entries that were unknown then, and outlasts a rename and a drop.
UPDATE drafts SET body = 'draft' || id;
SET session_replication_role = replica;
DELETE FROM drafts WHERE id = 2;
RESET session_replication_role;
SELECT test.equal(test.leftovers(), 'drafts 0/1');
SELECT test.offered(hint, 2) FROM warning \gexec
SELECT test.equal(count(*), 0) FROM warning;
ALTER TABLE drafts RENAME TO sketches;
DROP TABLE sketches;
SELECT test.equal(test.leftovers(), 'sketches 0/1');
SELECT test.equal(settle_leftovers('sketches', 'erase_departed'), 0), test.equal(settle_leftovers('sketches', 'erase_unknown'), 1);
SELECT test.equal(test.leftovers(), ''), test.equal(bodies, 'Bob guest Bob guest draft2') FROM logged;
SELECT test.equal(count(*), 0) FROM verify_audit();
