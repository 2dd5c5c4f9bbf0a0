-- modules: none
-- slow
-- Members have audited orders, delivery stops and reviews, directly or through parent rows. One
-- transaction deletes three members, but rolls one deletion back and inserts another member again.
CREATE TABLE members (id bigint PRIMARY KEY, name text);
CREATE TABLE orders (id int PRIMARY KEY, member_id bigint REFERENCES members ON DELETE CASCADE, body text);
CREATE TABLE parcels (id int PRIMARY KEY, order_id int REFERENCES orders ON DELETE CASCADE);
CREATE TABLE stops (parcel_id int REFERENCES parcels ON DELETE CASCADE, place int, body text, PRIMARY KEY (parcel_id, place));
CREATE TABLE reviews (id int PRIMARY KEY, author bigint REFERENCES members ON DELETE CASCADE,
                      checker bigint REFERENCES members ON DELETE SET NULL, body text);
CREATE TABLE clubs (id int PRIMARY KEY, member_id bigint, body text);
SELECT community_core.audit_changes(t, erasable => true) FROM unnest('{members, orders, stops, reviews, clubs}'::regclass[]) t;
SELECT count(*) FROM community_core.declare_people('members');
SELECT test.erase_at_commit();
INSERT INTO members VALUES (1, 'ada'), (2, 'bob'), (3, 'cy');
INSERT INTO orders VALUES (2, 1, 'ada-order'), (1, 2, 'bob-order'), (3, 1, 'ada-earlier'), (4, 1, 'bob-gift');
INSERT INTO parcels VALUES (1, 2), (2, 1);
INSERT INTO stops VALUES (1, 1, 'ada-stop'), (2, 1, 'bob-stop');
INSERT INTO reviews VALUES (1, 1, 2, 'ada-review'), (2, 2, 1, 'bob-review');
INSERT INTO clubs VALUES (1, 1, 'club');
DELETE FROM orders WHERE id = 3;
UPDATE orders SET member_id = 2 WHERE id = 4;
ALTER TABLE orders RENAME TO purchases;
CREATE VIEW logged AS
SELECT string_agg(DISTINCT coalesce(image ->> 'body', image ->> 'name'), ' ') AS texts FROM audit_log, unnest(ARRAY[old_data, new_data]) image;

BEGIN;
SAVEPOINT undone;
DELETE FROM members WHERE id = 2;
ROLLBACK TO undone;
DELETE FROM members WHERE id = 3;
INSERT INTO members VALUES (3, 'cy');
DELETE FROM members WHERE id = 1;
COMMIT;
SELECT test.equal(texts, 'bob bob-gift bob-order bob-review bob-stop club cy') FROM logged;

-- An ORM deletes the children first.
DELETE FROM reviews;
DELETE FROM members WHERE id = 2;
SELECT test.equal(texts, 'club cy') FROM logged;
SELECT test.equal(count(*), 0, 'verification faults') FROM community_core.verify_audit();
