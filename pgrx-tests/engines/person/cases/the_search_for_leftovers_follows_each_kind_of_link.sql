-- modules: none
-- slow
\ir ../leftovers.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE addresses (id int PRIMARY KEY);
CREATE TABLE orders (id int, day date, code text UNIQUE, user_id int NOT NULL REFERENCES users ON DELETE CASCADE ON UPDATE CASCADE,
                     address_id int REFERENCES addresses, PRIMARY KEY (id, day));
CREATE TABLE lines (id int PRIMARY KEY, order_id int, day date, FOREIGN KEY (order_id, day) REFERENCES orders ON DELETE CASCADE);
CREATE TABLE labels (id int PRIMARY KEY, code text REFERENCES orders (code) ON DELETE CASCADE);
CREATE TABLE flags (id int PRIMARY KEY, owner_type text, owner_id text);
CREATE TABLE reused (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE ON UPDATE CASCADE);
CREATE TABLE unlinked (id int PRIMARY KEY, user_id int NOT NULL CONSTRAINT link REFERENCES users);
CREATE TABLE permanent (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE ON UPDATE CASCADE);
SELECT audit_tables();
SELECT declare_people('users');
SELECT declare_personal_data('orders', 'address_id', holds => 'owned'),
       declare_personal_data('flags', 'owner_id', condition => $$owner_type = 'user'$$),
       audit_changes('permanent', erasable => false);
ALTER TABLE unlinked DROP CONSTRAINT link;

INSERT INTO users VALUES (1), (2), (3);
INSERT INTO addresses TABLE users;
INSERT INTO orders SELECT id, '2030-01-01', 'c' || id, id, id FROM users;
INSERT INTO lines SELECT id, id, day FROM orders;
INSERT INTO labels SELECT id, code FROM orders;
INSERT INTO flags VALUES (1, 'user', '1'), (2, 'team', '1'), (3, 'user', 'system');
INSERT INTO reused VALUES (1, 1);
INSERT INTO unlinked VALUES (1, 1), (2, 2);
INSERT INTO permanent VALUES (1, 1);
SELECT audit_changes('permanent', erasable => true);
SELECT test.erase_at_commit();
TRUNCATE addresses, orders, lines, labels, flags, reused, unlinked, permanent;
INSERT INTO reused VALUES (1, 2);
UPDATE users SET id = 20 WHERE id = 2;
SELECT test.equal(test.leftovers(), '', 'the rows of living people are no leftovers, even if a person gets another id');

SELECT set_option('public_audit.audit_log', 'hold', 'a lawsuit');
DELETE FROM users WHERE id = 3;
CALL maintain();
SELECT test.equal(test.leftovers(), '', 'an erasure that waits for a hold leaves none');
SELECT set_option('public_audit.audit_log', 'hold', NULL);
CALL maintain();
SELECT test.equal(test.leftovers(), '');

CALL test.delete_unnoticed(1);
SELECT test.equal(test.leftovers(), 'addresses 1/0, flags 1/0, labels 1/0, lines 1/0, orders 1/0, reused 1/0, unlinked 1/0, users 2/0');
SELECT test.equal(sum(settle_leftovers(object, 'erase_departed')), 9) FROM status() WHERE check_name = 'personal_data_in_log';
SELECT test.equal(test.leftovers(), '');

-- An ordinary deletion misses the column that lost its foreign key. The search names it before the erasure's own task has run.
BEGIN;
INSERT INTO users VALUES (4);
INSERT INTO unlinked VALUES (4, 4);
DELETE FROM unlinked;
DELETE FROM users WHERE id = 4;
COMMIT;
SELECT test.equal(test.leftovers(), 'unlinked 2/0');
SELECT settle_leftovers('unlinked', 'erase_departed');

-- Retention records only the key of an older row.
CREATE TABLE visits (id int PRIMARY KEY, user_id int REFERENCES users, day date);
SELECT declare_rows('visits', 'user_id', 'own');
INSERT INTO visits VALUES (1, 20, '2000-01-01');
SELECT audit_tables(), create_retention_policy('visits', 'day', '1 day', 'delete');
CALL apply_retention();
SELECT test.equal(test.leftovers(), ''), test.equal(count(*), 0) FROM visits;

-- An entry without a person counts as soon as no row has the columns of its former key.
CREATE TABLE notes (id int PRIMARY KEY, user_id int REFERENCES users, body text);
SELECT declare_rows('notes', 'user_id', 'own');
INSERT INTO notes VALUES (7, 20);
SELECT audit_tables();
UPDATE notes SET body = 'edited';
ALTER TABLE notes DROP CONSTRAINT notes_pkey, ADD number serial PRIMARY KEY;
SELECT test.equal(test.leftovers(), '');
ALTER TABLE notes DROP id;
SELECT test.equal(test.leftovers(), 'notes 0/1');

-- People who got other numbers have not departed.
CREATE TABLE members (id int PRIMARY KEY);
SELECT audit_tables();
SELECT declare_people('members');
INSERT INTO members VALUES (1), (2);
ALTER TABLE members ALTER id TYPE bigint USING id + 1;
SELECT test.equal(test.leftovers(), 'members 0/2, notes 0/1');
