-- modules: none
-- Items reference partitioned orders by a two-column foreign key, and wishes reference items. One
-- of two buyers is exported and then deleted.
SET search_path = public, community_core;
CREATE TABLE members (id bigint PRIMARY KEY);
CREATE TABLE orders (id int, made_at timestamptz, buyer_id bigint REFERENCES members ON DELETE CASCADE, PRIMARY KEY (made_at, id))
    PARTITION BY RANGE (made_at);
CREATE TABLE other_orders PARTITION OF orders DEFAULT;
CREATE TABLE items (id int PRIMARY KEY, ordered_at timestamptz, order_id bigint, title text,
                    FOREIGN KEY (ordered_at, order_id) REFERENCES orders ON DELETE CASCADE);
CREATE TABLE wishes (id int PRIMARY KEY, item_id int REFERENCES items ON DELETE CASCADE, title text);
SELECT count(*) FROM declare_people('members');
SELECT test.equal(string_agg(table_name || '.' || column_name, ', '), 'public.items.order_id, public.wishes.item_id')
FROM personal_data() WHERE NOT exported;
SELECT audit_changes(name, erasable => true) FROM unnest('{orders,items,wishes}'::regclass[]) AS name;
SELECT test.erase_at_commit();

-- Each column of the key has the same value in an order of the other person.
INSERT INTO members VALUES (1), (2);
INSERT INTO orders VALUES (1, '2026-01-01', 1), (2, '2026-01-02', 1), (1, '2026-01-02', 2), (3, '2026-01-03', 1);
INSERT INTO items VALUES (1, '2026-01-01', 1, 'own'), (2, '2026-01-02', 2, 'own'), (3, '2026-01-02', 1, 'other'), (4, '2026-01-03', 3, 'own');
INSERT INTO wishes SELECT id, id, title FROM items;
DELETE FROM orders WHERE id = 3;
SELECT declare_personal_data('items', 'order_id', holds => 'parent'), declare_personal_data('wishes', 'item_id', holds => 'parent');
SELECT test.equal(string_agg(data ->> 'title', ' '), 'own own own own') FROM export_person_of('members', '1');
SELECT test.equal(count(*), 0, 'attachments with a problem') FROM attachments() WHERE problem IS NOT NULL;

SET timezone = 'Asia/Tokyo';
DELETE FROM members WHERE id = 1;
SELECT test.equal(string_agg(coalesce(new_data, old_data) ->> 'title', ' '), 'other other') FROM audit_log;
