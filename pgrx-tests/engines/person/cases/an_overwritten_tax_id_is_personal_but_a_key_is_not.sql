-- modules: none
-- A removal blanks three text columns whose names end in id. Only shop_id references a row, although it has no foreign key.
\ir ../removal.sql
ALTER TABLE comments ADD tax_id text, ADD "deviceId" text, ADD shop_id text;
INSERT INTO comments (id, user_id, tax_id, "deviceId", shop_id) VALUES (3, 1, 'DE123', NULL, NULL), (4, 1, NULL, 'pixel', NULL), (5, 1, NULL, NULL, 's1');

UPDATE comments SET tax_id = NULL, "deviceId" = NULL, shop_id = NULL \; DELETE FROM users WHERE id = 1;
SELECT test.equal(test.logged('tax_id'), NULL), test.equal(test.logged('deviceId'), NULL), test.equal(test.logged('shop_id'), 's1');
