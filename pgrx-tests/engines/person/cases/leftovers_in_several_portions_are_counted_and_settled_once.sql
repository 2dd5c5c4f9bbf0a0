-- modules: none
-- slow
\ir ../leftovers.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE rides (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, body text);
SELECT audit_tables();
SELECT declare_people('users');
INSERT INTO users VALUES (1), (2);
INSERT INTO rides SELECT n, 1, 'Ann' FROM generate_series(1, 10100) n UNION ALL VALUES (0, 2, 'Bob');
-- Each of these entries is found under two keys, which can be in different portions.
UPDATE rides SET id = 900000 + id WHERE id BETWEEN 1 AND 300;
TRUNCATE rides;
CALL test.delete_unnoticed(1);
SELECT test.equal(test.leftovers(), 'rides 10400/0, users 2/0');
SELECT test.equal(settle_leftovers('rides', 'erase_departed'), 10400);
SELECT test.equal(test.bodies(), 'Bob'), test.equal(count(*), 0) FROM verify_audit();
