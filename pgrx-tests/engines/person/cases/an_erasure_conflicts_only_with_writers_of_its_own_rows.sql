-- modules: none
-- Two users have audited orders and reviews. One is erased while a second session erases the other,
-- or updates an order after the erasure's snapshot was taken.
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE orders (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, body text);
CREATE TABLE reviews (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, body text);
\ir ../logged.sql
\ir ../../ddl/session.sql
INSERT INTO users VALUES (1), (2);
INSERT INTO orders VALUES (1, 2, 'his'), (2, 1, 'hers');
INSERT INTO reviews VALUES (1, 1, 'hers'), (2, 2, 'his');

-- Her rows have the keys that his have in the other table.
SELECT test.dblink_exec($$BEGIN; DO 'BEGIN PERFORM community_core.erase_person(''users'', ''2''); END'$$);
BEGIN;
SET LOCAL lock_timeout = '1s';
SELECT test.equal(sum(erased), 3, 'entries erased without waiting') FROM erase_person('users', '1');
ROLLBACK;
SELECT test.dblink_exec('ROLLBACK');

BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT test.commits($$UPDATE orders SET body = 'hers too' WHERE id = 2$$);
SELECT test.fails($$SELECT erase_person('users', '1')$$, '40001'), test.fails($$SELECT erase_audit_record('orders', '2')$$, '40001');
COMMIT;

BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT test.commits($$UPDATE orders SET body = 'too' WHERE id = 1$$);
SELECT test.equal(erased, 1, 'erased entries of the review') FROM erase_audit_record('reviews', '1');
DELETE FROM users WHERE id = 1;
COMMIT;
SELECT test.equal(texts, 'his too') FROM test.logged;
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();
