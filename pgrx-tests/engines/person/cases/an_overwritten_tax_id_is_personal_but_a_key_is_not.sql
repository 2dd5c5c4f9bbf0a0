-- modules: none
-- A removal blanks three text columns whose names end in id. Only shop_id references a row, although it has no foreign key.
\ir ../removal.sql
ALTER TABLE comments ADD tax_id text, ADD "deviceId" text, ADD shop_id text;
INSERT INTO comments (id, user_id, tax_id, "deviceId", shop_id) VALUES (3, 1, 'DE123', NULL, NULL), (4, 1, NULL, 'pixel', NULL), (5, 1, NULL, NULL, 's1');

UPDATE comments SET tax_id = NULL, "deviceId" = NULL, shop_id = NULL \; DELETE FROM users WHERE id = 1;
SELECT test.equal(test.logged('tax_id'), NULL), test.equal(test.logged('deviceId'), NULL), test.equal(test.logged('shop_id'), 's1');

-- A table's own name makes no key of it.
CREATE TABLE user_devices (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, device_id text);
SELECT audit_tables();
SELECT declare_rows('user_devices', 'user_id', 'shared');
INSERT INTO user_devices VALUES (1, 9, 'phone');
UPDATE user_devices SET device_id = NULL \; DELETE FROM users WHERE id = 9;
SELECT test.equal(test.logged('device_id'), NULL);
DROP TABLE user_devices;

-- Beside another table of that name, such a column is a key too.
CREATE TABLE "Device" (id text PRIMARY KEY);
CREATE TABLE taxes (id text PRIMARY KEY);
INSERT INTO comments (id, user_id, tax_id, "deviceId") VALUES (6, 2, 'reduced', 'till');
UPDATE comments SET tax_id = NULL, "deviceId" = NULL \; DELETE FROM users WHERE id = 2;
SELECT test.equal(test.logged('tax_id'), 'reduced'), test.equal(test.logged('deviceId'), 'till');
