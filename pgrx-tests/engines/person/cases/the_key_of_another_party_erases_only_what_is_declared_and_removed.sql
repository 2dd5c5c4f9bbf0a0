-- modules: none
-- Bob rates the seller Ada. Each rating has a personal note, which changes at another time. Ada then leaves.
\ir ../../audit/warnings.sql
CREATE TABLE users (id int PRIMARY KEY, inviter_id int REFERENCES users, motto text, deleted_at timestamptz);
CREATE TABLE ratings (id int PRIMARY KEY, author_id int NOT NULL REFERENCES users, seller_id int NOT NULL REFERENCES users, note text, status text);
CREATE TABLE products (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
CREATE TABLE carts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
CREATE TABLE items (id int PRIMARY KEY, cart_id int NOT NULL REFERENCES carts, product_id int NOT NULL REFERENCES products, status text);
SELECT audit_tables(), declare_people('users');
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
SELECT declare_rows('ratings', 'author_id', 'shared'), declare_rows('ratings', 'note', 'personal');
SELECT declare_rows('products', 'user_id', 'shared'), declare_rows('users', 'inviter_id', 'no');
CREATE FUNCTION logged(name text, column_name text) RETURNS text
RETURN (SELECT string_agg(new_data ->> column_name, ', ' ORDER BY id) FROM public_audit.audit_log WHERE table_name = name AND operation = 'INSERT');

INSERT INTO users VALUES (1, NULL, NULL), (2, 1, 'invited by Ada');
INSERT INTO products VALUES (1, 1);
INSERT INTO carts VALUES (1, 2);
INSERT INTO items VALUES (1, 1, 1, 'reserved');
INSERT INTO ratings SELECT number, 2, 1, note, 'shown'
FROM unnest('{edited,blanked,blanked and rewritten,overwritten by the removal,overwritten later,hidden}'::text[]) WITH ORDINALITY AS notes (note, number);
UPDATE ratings SET note = NULL WHERE id IN (2, 3);
UPDATE ratings SET note = 'new' WHERE id IN (1, 3);
BEGIN;
UPDATE users SET deleted_at = now() WHERE id = 1;
UPDATE users SET motto = 'orphan' WHERE inviter_id = 1;
UPDATE ratings SET note = 'gone' WHERE id = 4;
UPDATE ratings SET status = 'hidden' WHERE id = 6;
UPDATE items SET status = 'unavailable';
COMMIT;
UPDATE ratings SET note = 'gone' WHERE id = 5;
RESET SESSION AUTHORIZATION;
UPDATE community_state.waiting_erasure SET due_at = now();
SET SESSION AUTHORIZATION :"owner";
SELECT repeat_erasures();

SELECT test.equal(logged('ratings', 'note'), 'edited, blanked, blanked and rewritten, overwritten later, hidden');
SELECT test.equal(logged('users', 'motto'), 'invited by Ada'), test.equal(logged('items', 'status'), 'reserved');

-- Through the author's key, every former note counts.
SELECT erase_person('users', '2');
SELECT test.equal(logged('ratings', 'note'), 'hidden', 'only a note that the live row still has');
