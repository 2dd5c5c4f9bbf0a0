-- modules: none
-- slow
-- Bookings outlive their guests under SET NULL, and addresses outlive a guest who is only marked.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, name text, deleted_at timestamptz);
CREATE TABLE bookings (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, phone text);
CREATE TABLE addresses (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users, street text);
SELECT audit_tables(), declare_people('users');
SELECT test.erase_at_commit();
SELECT declare_rows('bookings', 'user_id', 'own'), set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
\ir ../removal_functions.sql
INSERT INTO users SELECT n, 'guest ' || n FROM generate_series(1, 6) AS n;
INSERT INTO bookings VALUES (1, 1, 'one'), (2, 2, 'two'), (3, 1, 'handed over'), (4, NULL, 'walk-in');
INSERT INTO addresses VALUES (4, 4, 'erased'), (5, 5, 'waiting'), (6, 6, 'returned');

-- Two guests are deleted together. Each call then finds its own guest's bookings, unless they have a new one.
DELETE FROM users WHERE id IN (1, 2);
UPDATE bookings SET user_id = 3 WHERE id = 3;
UPDATE bookings SET phone = NULL;
SELECT erase_person('users', '2');
SELECT test.equal(test.logged('phone'), 'handed over, one, walk-in');
SELECT erase_person('users', '1');
SELECT test.equal(test.logged('phone'), 'handed over, walk-in');

-- The addresses are deleted after the searches for the marked guests have ended.
UPDATE users SET deleted_at = now() WHERE id IN (4, 6);
SELECT test.let_days_pass(8);
SELECT test.let_days_pass(31);
UPDATE users SET deleted_at = CASE id WHEN 5 THEN now() END WHERE id IN (5, 6);
DELETE FROM addresses;
CALL maintain();
SELECT test.holds(test.finding('personal_data_in_log') ~ ': 1 of departed people, and 0 of unknown', test.finding('personal_data_in_log'));
SELECT test.equal(settle_leftovers('addresses', 'erase_departed'), 1, 'erased entries');
SELECT test.equal(test.logged('street'), 'returned, waiting'), test.equal(test.finding('personal_data_in_log'), NULL);
