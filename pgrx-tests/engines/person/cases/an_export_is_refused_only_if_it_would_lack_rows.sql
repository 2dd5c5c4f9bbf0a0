-- modules: none
-- slow
-- Nothing is audited. Each user but the first has one row behind an open question.
SET search_path = public, community_core;
CREATE TABLE countries (id int PRIMARY KEY);
CREATE TABLE taxes (id int PRIMARY KEY, country_id int REFERENCES countries);
CREATE TABLE addresses (id int PRIMARY KEY);
CREATE TABLE users (id int PRIMARY KEY, country_id int REFERENCES countries);
CREATE TABLE orders (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users, address_id int REFERENCES addresses);
CREATE TABLE items (id int PRIMARY KEY, order_id int NOT NULL REFERENCES orders);
CREATE TABLE invoices (id int PRIMARY KEY, order_id int REFERENCES orders ON DELETE SET NULL);
CREATE TABLE bookings (id int PRIMARY KEY, booked_by_id int REFERENCES users);
CREATE TABLE rich_texts (id int PRIMARY KEY, record_type text, record_id int);
CREATE TABLE remarks (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users, order_id int NOT NULL REFERENCES orders);
SELECT count(*) FROM declare_people('users');
INSERT INTO countries VALUES (1);
INSERT INTO addresses VALUES (1);
INSERT INTO users SELECT n, 1 FROM generate_series(1, 6) AS n;
INSERT INTO orders SELECT 10 * n, n, CASE n WHEN 2 THEN 1 END FROM generate_series(1, 6) AS n;
INSERT INTO items VALUES (1, 30);
INSERT INTO bookings VALUES (1, 4);
INSERT INTO rich_texts VALUES (1, 'Order', 50), (2, 'Invoice', 10), (3, 'Order', 1);
INSERT INTO invoices VALUES (1, 60);
INSERT INTO remarks VALUES (1, 2, 10);
CREATE FUNCTION test.exported(id int) RETURNS text
RETURN (SELECT string_agg(substr(table_name, 8), ' ') FROM export_person_of('users', id::text));

SELECT test.equal(test.exported(1), 'orders users');
SELECT test.holds(detail ~ 'countries' AND detail ~ 'remarks.order_id' AND detail ~ 'invoices.order_id', detail)
FROM status() WHERE check_name = 'personal_data_left_out';
SELECT test.equal(regexp_count(hint, ', NULL, '), 5, 'lines of status()') FROM status() WHERE check_name = 'personal_data';

CREATE PROCEDURE test.answer_refusal(id int, key text) LANGUAGE plpgsql AS $$
DECLARE
    hint text;
BEGIN
    PERFORM test.exported(id);
    RAISE 'user % was exported', id;
EXCEPTION WHEN object_not_in_prerequisite_state THEN
    GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
    PERFORM test.holds(SQLERRM ~ key, SQLERRM), test.equal(regexp_count(hint, ', NULL, '), 1, 'lines of the hint');
    EXECUTE replace(hint, ', NULL, ', ', ''own'', ');
    PERFORM test.holds(test.exported(id) ~ split_part(key, '.', 1), key);
END $$;
CALL test.answer_refusal(2, 'addresses.*orders.address_id');
CALL test.answer_refusal(3, 'items.order_id');
CALL test.answer_refusal(4, 'bookings.booked_by_id');
CALL test.answer_refusal(5, 'rich_texts.record_id');
CALL test.answer_refusal(6, 'invoices.order_id');
SELECT test.equal(test.exported(1), 'orders users');
SELECT test.equal(count(*), 0, 'questions') FROM status() WHERE check_name IN ('personal_data', 'attachment');
