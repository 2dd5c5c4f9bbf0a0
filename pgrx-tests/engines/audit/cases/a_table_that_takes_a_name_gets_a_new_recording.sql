-- modules: none
-- Three tables had no key when auditing began. Other tables take their names, after a DROP or a rename.
\ir ../warnings.sql
SET client_min_messages = error;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE visits (page text);
CREATE TABLE orders (item text);
CREATE TABLE clicks (page text);
SELECT audit_changes('users'), audit_changes('visits'), audit_changes('orders', erasable => false), audit_changes('clicks');
SELECT declare_people('users');
DROP TABLE visits, clicks;
ALTER TABLE orders RENAME TO old_orders;
CREATE TABLE visits (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE TABLE orders (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE TABLE clicks (user_id int NOT NULL REFERENCES users ON DELETE CASCADE);

SELECT audit_changes('visits'), audit_changes('orders');
CALL test.follow_hint($$SELECT audit_changes('clicks')$$, '22023');
INSERT INTO users VALUES (1);
INSERT INTO visits VALUES (1, 1);
INSERT INTO orders VALUES (1, 1);
SELECT test.equal(ARRAY[erased, kept], '{1,0}') FROM unnest('{visits,orders}'::regclass[]) t, erase_audit_record(t, '1');
