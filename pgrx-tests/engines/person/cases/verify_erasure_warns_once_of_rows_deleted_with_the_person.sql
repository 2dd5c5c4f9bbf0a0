-- modules: none
-- slow
-- One transaction deletes a user and rows of two tables that have no link to users. verify_erasure
-- runs before and after the entries of these rows are erased.
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE);
CREATE TABLE payouts (id int PRIMARY KEY);
CREATE TABLE drafts (id int PRIMARY KEY);
\ir ../logged.sql
CREATE SCHEMA shop CREATE TABLE carts (id int PRIMARY KEY);
SELECT audit_tables(schema => 'shop');
INSERT INTO users VALUES (1);
INSERT INTO posts VALUES (1, 1);
INSERT INTO payouts VALUES (7);
INSERT INTO shop.carts VALUES (8);
INSERT INTO drafts VALUES (1), (2);
DELETE FROM drafts WHERE id = 1;
BEGIN;
DELETE FROM payouts;
DELETE FROM shop.carts;
UPDATE drafts SET id = 3;
DELETE FROM users;
COMMIT;
\set verify 'SELECT community_core.verify_erasure(''users'', ''1'')'
\set said `psql -qXAt -c :'verify' 2>&1`
SELECT test.holds(:'said' ~ '^WARNING:  rows of public.payouts, shop.carts were .* may be other people''s', :'said');
SELECT test.equal(regexp_count(:'said', 'WARNING'), 1, 'warnings');

SELECT erase_person('users', '1');
\set again `psql -qXAt -c :'verify' 2>&1`
SELECT test.equal(:'again', :'said', 'the person''s entry still has the time of the deletion');

SELECT erase_audit_record('payouts', '7'), erase_audit_record('shop.carts', '8');
\set said `psql -qXAt -c :'verify' 2>&1`
SELECT test.equal(:'said', '');
