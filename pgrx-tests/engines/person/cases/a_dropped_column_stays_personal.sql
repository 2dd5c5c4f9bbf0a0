-- modules: none
-- slow
-- Migrations rename and drop the personal columns of comments, and the phone number of a shop, which is not personal.
\ir ../removal.sql
ALTER TABLE comments ADD shop_phone text;
SELECT declare_rows('comments', 'signature', 'personal'), declare_rows('comments', 'shop_phone', 'no');
INSERT INTO comments (id, user_id, signature, shop_phone) VALUES (3, 1, 'Ada Quince', NULL), (4, 1, NULL, '555 0100');
ALTER TABLE comments RENAME signature TO footer;
ALTER TABLE comments DROP ip, DROP footer, DROP shop_phone;
ALTER TABLE comments RENAME TO remarks;
UPDATE remarks SET body = 'edited' WHERE id = 1;

DELETE FROM users WHERE id = 1;
SELECT test.equal(test.logged('ip'), '192.0.2.2'), test.equal(test.logged('signature'), NULL);
SELECT test.equal(test.logged('shop_phone'), '555 0100'), test.holds(test.logged('body') ~ 'edited', 'an entry after the drop');
SELECT test.equal(count(*), 0, 'problems') FROM status() WHERE level <> 'ok' AND check_name ~ 'personal|erasure';
