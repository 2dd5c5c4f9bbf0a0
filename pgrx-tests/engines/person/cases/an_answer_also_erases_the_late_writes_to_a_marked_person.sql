-- modules: none
-- Ada is marked and erased while the question about orders is open. A job blanks her order before the answer comes.
\ir ../removal.sql
CREATE TABLE orders (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, note text);
SELECT audit_tables(), set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
INSERT INTO orders VALUES (1, 1, 'first'), (2, 2, 'bob''s');
UPDATE users SET deleted_at = now() WHERE id = 1;
SELECT test.let_days_pass(7);
UPDATE orders SET note = NULL WHERE id = 1;

-- The wait of that write ends, and it is examined without a result.
SELECT set_option('public_audit.audit_log', 'erase_after', '1 microsecond');
CALL maintain();
UPDATE community_state.late_write SET examined_until = clock_timestamp();
SELECT test.equal(test.logged('note'), 'bob''s, first');

SELECT declare_rows('orders', 'user_id', 'own');
CALL maintain();
SELECT test.equal(test.logged('note'), 'bob''s');
