-- modules: none
-- slow
-- An application clears a user's email address instead of deleting the row. The address remains in
-- the log, in another user's post and in mails; verify_erasure runs before and after erase_person.
SET search_path = public, community_core;
CREATE TABLE users (id bigint PRIMARY KEY, email text);
CREATE TABLE posts (id int PRIMARY KEY, author_id bigint NOT NULL REFERENCES users, body text);
CREATE TABLE mails (user_id bigint, headers json, copies varchar[]);
INSERT INTO users VALUES (1, 'Åda+1@example.org'), (2, 'bob@example.org');
SELECT audit_changes('users', erasable => true), audit_changes('posts', erasable => true), count(*) FROM declare_people('users');
SET request.jwt.claims = '{"sub": "1"}';
INSERT INTO posts VALUES (1, 1, 'Hello');
RESET request.jwt.claims;
INSERT INTO posts VALUES (2, 2, 'Ask åDA+1@example.org');
INSERT INTO mails VALUES (1, '{"to": ["\u00c5da+1\u0040example.org", "\u0000"]}', '{x,ÅDA+1@EXAMPLE.ORG}'), (2, '{}', '{ådaa1@example.org}');
UPDATE users SET email = NULL WHERE id = 1;
CREATE VIEW remains AS SELECT string_agg(format('%s.%s %s %s', substr(table_name, 8), column_name, found_in, count), ', ') AS list
FROM verify_erasure('users', '1', '{åda+1@example.org}');
SELECT test.equal(list, 'mails.copies table 1, mails.headers table 1, mails.user_id table 1, posts.actor_id actor 1, posts.author_id log 1, '
                        'posts.author_id table 1, posts.body table 1, posts.new_data log 1, users.id log 1, users.id table 1, users.old_data log 1')
FROM remains;

SELECT set_option('audit_log', 'hold', 'A dispute');
SELECT test.fails($$SELECT erase_person('users', '1')$$, '55000', 'hold'), test.fails($$SELECT erase_person('posts', '1')$$, '22023'),
       test.fails($$SELECT verify_erasure('users', '1', '{""}')$$, '22023'),
       test.fails($$SELECT verify_erasure('users', '1', array_fill('ada@example.org'::text, '{1000}'))$$, '22001', 'limit is 2000');
SELECT set_option('audit_log', 'hold', NULL);

BEGIN;
CREATE ROLE privacy_desk;
GRANT USAGE ON SCHEMA community_core TO privacy_desk;
SET ROLE privacy_desk;
SELECT test.fails($$SELECT erase_person('users', '1')$$, '42501'), test.fails($$SELECT verify_erasure('users', '1')$$, '42501');
RESET ROLE;
GRANT EXECUTE ON FUNCTION erase_person, verify_erasure TO privacy_desk;
GRANT SELECT ON mails TO privacy_desk;
SET ROLE privacy_desk;
SELECT test.equal(string_agg(table_name, ' '), 'public.mails') FROM verify_erasure('users', '1');
SELECT test.equal(sum(erased), 2, 'entries erased') FROM erase_person('users', '1');
ROLLBACK;

SELECT test.equal(string_agg(e::text, ' '), '(public.posts,1,0) (public.users,1,0)') FROM erase_person('users', ' 01') e;
SELECT test.equal(list, 'mails.copies table 1, mails.headers table 1, mails.user_id table 1, posts.actor_id actor 1, '
                        'posts.author_id table 1, posts.body table 1, posts.new_data log 1, users.id table 1')
FROM remains;
DELETE FROM posts WHERE id = 1;
CALL maintain();
SELECT test.equal(count(*), 0, 'entries with the text of the deleted post') FROM audit_log l WHERE l::text ~ 'Hello';
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

BEGIN READ ONLY;
\set ON_ERROR_STOP off
\set ON_ERROR_ROLLBACK on
SELECT erase_audit_actor('1');
\set states :SQLSTATE
SELECT erase_audit_subject(test.id(1));
\set states :states :SQLSTATE
SELECT erase_audit_record('posts', '2');
\set states :states :SQLSTATE
\set ON_ERROR_STOP on
ROLLBACK;
SELECT test.equal(:'states', repeat('25006', 3), 'no erasure passes in a read-only transaction');
