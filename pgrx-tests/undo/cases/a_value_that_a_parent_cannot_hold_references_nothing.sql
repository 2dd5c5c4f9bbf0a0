-- modules: none
-- Columns are named like references, but have the longer ids of other systems.
\ir ../reverting.sql
CREATE DOMAIN code AS char(3);
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE rooms (id smallint PRIMARY KEY);
CREATE TABLE customers (id varchar(10) PRIMARY KEY);
CREATE TABLE countries (id code PRIMARY KEY);
CREATE TABLE ledgers (id numeric(4, 1) PRIMARY KEY);
CREATE TABLE links (id int PRIMARY KEY, telegram_user_id bigint, chat_room_id int, stripe_customer_id text, iso_country_id text,
                    bank_ledger_id numeric, target_type text, target_id text);
INSERT INTO users VALUES (2147483647);
INSERT INTO links VALUES (1, 5123456789, -40000, 'cus_0123456789abcd', 'DE-BY', 1000, 'User', '5123456789'), (2, 2147483647, 1, 'a', 'b', 999.9, NULL, NULL);
SELECT audit_tables();

CALL mistake('0', 'DELETE FROM links');
SELECT test.equal(lines(undo()), 'links 1 reverted; links 2 reverted');
CALL mistake('0', 'UPDATE links SET telegram_user_id = 1, chat_room_id = 2, stripe_customer_id = NULL, bank_ledger_id = NULL WHERE id = 1');
SELECT test.equal(state, NULL, detail) FROM refusal(undo());

-- The largest value that fits is still a reference.
CALL mistake('0', 'DELETE FROM links');
DELETE FROM users;
SELECT test.equal(preview('links'), 'links 1 reverted; links 2 parent missing');
