-- modules: none
-- Stops belong to a buyer through parcels and orders, or through other stops, which form a cycle.
-- The links to parents are declared before the buyer column is.
CREATE TABLE orders (id int PRIMARY KEY, buyer uuid);
CREATE TABLE parcels (id text PRIMARY KEY, order_id int REFERENCES orders);
CREATE TABLE stops (id int PRIMARY KEY, parcel_id text REFERENCES parcels, previous int REFERENCES stops);
INSERT INTO orders VALUES (1, test.id(1)), (2, test.id(2));
INSERT INTO parcels VALUES ('a, "b"', 1), ('c', 2);
INSERT INTO stops VALUES (1, 'a, "b"', 3), (2, NULL, 1), (3, NULL, 2), (4, 'c', NULL), (5, NULL, 4);
CREATE VIEW named AS SELECT count(*) AS entries FROM community_core.status() WHERE detail ~ 'leads to no person';

SELECT community_core.declare_personal_data('stops', 'previous', holds => 'parent'),
       community_core.declare_personal_data('stops', 'parcel_id', holds => 'parent'),
       community_core.declare_personal_data('parcels', 'order_id', holds => 'parent');
SELECT test.equal(entries, 3, 'links that lead to no person') FROM named;
SELECT community_core.declare_personal_data('orders', 'buyer');
SELECT test.equal(entries, 0, 'such links once the buyer is declared') FROM named;
SELECT test.equal(string_agg(data ->> 'id', ' ' ORDER BY data ->> 'id'), '1 2 3', 'ids of the exported stops')
FROM community_core.export_person(test.id(1)) WHERE table_name = 'public.stops';
SELECT community_core.declare_personal_data('parcels', 'order_id', holds => 'parent', exported => false);
SELECT test.equal(entries, 2, 'such links once parcels are not exported') FROM named;
