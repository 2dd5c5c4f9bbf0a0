-- modules: none
-- slow
-- Three audited tables with rows of Ann and Bob get new primary keys, between updates. Then Ann is
-- deleted and Bob is erased.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, body text);
CREATE TABLE salaries (user_id int PRIMARY KEY REFERENCES users ON DELETE CASCADE, body text);
CREATE TABLE posts (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, site int DEFAULT 1, body text);
CREATE TABLE drafts (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE, body text);
INSERT INTO users VALUES (1, 'Ann'), (2, 'Bob');
INSERT INTO salaries VALUES (2, 'Bob'), (1, 'Ann');
INSERT INTO posts VALUES (1, 1, 1, 'Ann'), (2, 2, 1, 'Bob'), (3, 1, 1, 'handed on');
SELECT audit_tables();
SELECT declare_people('users'), declare_rows('posts', 'user_id', 'own');
SELECT test.erase_at_commit();
CREATE VIEW logged AS
SELECT table_name, coalesce(new_data, old_data) ->> 'body' AS body FROM public_audit.audit_log ORDER BY id;

-- These entries name no person, because their rows are older than the recording.
UPDATE salaries SET body = body || ' 1';
UPDATE posts SET body = body || ' 1';
INSERT INTO posts VALUES (4, 1, 1, 'handed on too');
INSERT INTO drafts VALUES (2, 1, 'Ann'), (1, 2, 'Bob');

ALTER TABLE salaries DROP CONSTRAINT salaries_pkey, ADD id serial PRIMARY KEY;
ALTER TABLE drafts DROP id, ADD id serial PRIMARY KEY;
ALTER TABLE posts DROP CONSTRAINT posts_pkey, ADD PRIMARY KEY (id, site);
-- This row has the former key of Bob's post, and does not continue it.
INSERT INTO posts VALUES (2, 1, 2, 'Ann');
UPDATE posts SET body = 'Ann 2' WHERE id = 1;
ALTER TABLE posts DROP CONSTRAINT posts_pkey, ADD PRIMARY KEY (site, id);
ALTER TABLE posts RENAME id TO number;
UPDATE posts SET user_id = 2 WHERE number IN (3, 4);
UPDATE drafts SET body = body || ' 2';
ALTER TABLE drafts DROP CONSTRAINT drafts_pkey;
UPDATE drafts SET body = body || ' without a key';

CREATE TEMP TABLE others AS SELECT * FROM logged WHERE body NOT LIKE 'Ann%';
DELETE FROM users WHERE id = 1;
SELECT test.equal(ARRAY(SELECT l::text FROM logged l WHERE body IS NOT NULL), ARRAY(SELECT o::text FROM others o));
SELECT erase_person('users', '2');
SELECT test.equal(count(body), 0, 'entries that still have a body') FROM logged;

-- The people themselves exchange their numbers, so older entries that have Ann's new one are Bob's.
CREATE TABLE members (id int PRIMARY KEY, body text);
CREATE TABLE notes (id int PRIMARY KEY, member_id int REFERENCES members ON DELETE CASCADE, body text);
SELECT audit_tables('{members,notes}');
SELECT declare_people('members');
INSERT INTO members VALUES (1, 'Ann'), (2, 'Bob');
INSERT INTO notes VALUES (1, 2, 'Bob');
DELETE FROM notes;
ALTER TABLE members ALTER id TYPE bigint USING 3 - id;
INSERT INTO notes VALUES (2, 2, 'Ann later');
DELETE FROM members WHERE body = 'Ann';
CALL maintain();
SELECT test.equal(count(*) FILTER (WHERE body = 'Bob'), 3, 'entries that keep the values of Bob'),
       test.equal(count(*) FILTER (WHERE body = 'Ann later'), 0, 'entries that keep the later note of Ann')
FROM logged;
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();
