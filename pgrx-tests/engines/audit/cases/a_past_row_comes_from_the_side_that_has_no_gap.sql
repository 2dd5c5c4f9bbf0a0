-- modules: none
-- Row 1 predates auditing and has no entries. The price of row 2 changes during two gaps and between them.
SET search_path = public, community_core;
CREATE TABLE items (id int PRIMARY KEY, price numeric);
CREATE TABLE times (name text, at timestamptz DEFAULT clock_timestamp());
CREATE FUNCTION price(key text, name text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    RETURN coalesce(audit_row_at('items', key, at) ->> 'price', 'none') FROM times WHERE times.name = price.name;
EXCEPTION WHEN object_not_in_prerequisite_state THEN
    RETURN '?';
END $$;
INSERT INTO items VALUES (1, 10);
INSERT INTO times VALUES ('1 unaudited');
SELECT audit_tables('{items}');
INSERT INTO items VALUES (2, 20), (3, 30);
DELETE FROM items WHERE id = 3;
INSERT INTO times VALUES ('2 audited');
ALTER TABLE items DISABLE TRIGGER audit_record_update;
INSERT INTO items VALUES (4, 40);
UPDATE items SET price = price + 1 WHERE id > 1;
INSERT INTO times VALUES ('3 disabled');
ALTER TABLE items ENABLE TRIGGER audit_record_update;
INSERT INTO times VALUES ('4 enabled');
UPDATE items SET price = 22.4 WHERE id = 2;
INSERT INTO times VALUES ('5 updated');
ALTER TABLE items ALTER price TYPE numeric USING price::integer;
INSERT INTO times VALUES ('6 rounded');
ALTER TABLE items ALTER price TYPE numeric USING price::text::numeric;
INSERT INTO times VALUES ('7 unchanged');

SELECT test.equal(string_agg(price(key, name), ' ' ORDER BY name), wanted, 'row ' || key)
FROM times, (VALUES ('1', '? ? ? ? ? 10 10'), ('2', '? 20 ? 21 22.4 22 22'), ('3', '? none ? none none none none'),
                    ('4', '? ? ? ? ? 41 41')) AS rows (key, wanted)
GROUP BY key, wanted;

TRUNCATE items;
SELECT test.equal(price('1', '7 unchanged'), '?'), test.equal(audit_row_at('items', '1', now()), NULL);
