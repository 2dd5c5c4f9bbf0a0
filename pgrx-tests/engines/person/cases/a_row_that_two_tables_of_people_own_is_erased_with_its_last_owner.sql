-- modules: none
SET search_path = public, community_core;
CREATE TABLE addresses (id int PRIMARY KEY, street text);
CREATE TABLE customers (id int PRIMARY KEY, address_id int REFERENCES addresses);
CREATE TABLE employees (id int PRIMARY KEY, address_id int REFERENCES addresses);
SELECT audit_tables('{addresses,customers,employees}');
SELECT declare_people('customers');
SELECT declare_people('employees');
SELECT test.erase_at_commit();
SELECT declare_personal_data('customers', 'address_id', holds => 'owned');
SELECT declare_personal_data('employees', 'address_id', holds => 'owned');
CREATE VIEW logged AS SELECT string_agg(new_data ->> 'street', ' ') AS streets FROM public_audit.audit_log;
INSERT INTO addresses VALUES (1, 'shared'), (2, 'private');
INSERT INTO customers VALUES (1, 1), (2, 2);
INSERT INTO employees VALUES (1, 1);

DELETE FROM customers;
SELECT test.equal(streets, 'shared', 'while the employee exists') FROM logged;
DELETE FROM employees;
SELECT test.equal(streets, NULL, 'after the last owner') FROM logged;
