-- modules: none
-- slow
-- Rows are written after erase_person or erase_audit_record, as by an ORM that flushes at the commit.
SET search_path = public, community_core;
\ir ../../audit/logged_words.sql
CREATE TABLE "Users" (id int PRIMARY KEY, name text);
CREATE TABLE orders (id int PRIMARY KEY, user_id int REFERENCES "Users" ON DELETE CASCADE, street text);
CREATE TABLE letters (id int PRIMARY KEY, body text) PARTITION BY RANGE (id);
CREATE TABLE all_letters PARTITION OF letters DEFAULT;
SELECT audit_tables();
SELECT declare_people('"Users"');
SELECT test.erase_at_commit();
INSERT INTO "Users" VALUES (1, 'Ann'), (2, 'Bob'), (3, 'Cy'), (4, 'Dora'), (5, 'Eli');
INSERT INTO orders VALUES (1, 1, 'Quay'), (2, 2, 'Lane'), (3, 3, 'Road');
INSERT INTO letters VALUES (1, 'Medlar'), (2, 'Quince'), (3, 'Sloe'), (4, 'Rowan');

-- The role that commits has no privilege on the log.
BEGIN;
GRANT ALL ON "Users", orders, letters TO pg_monitor;
GRANT EXECUTE ON FUNCTION erase_person TO pg_monitor;
SELECT erase_audit_record('letters', '001'), erase_audit_record('letters', '2');
SET LOCAL ROLE pg_monitor;
SELECT erase_person('"Users"', '1');
SET CONSTRAINTS ALL IMMEDIATE;
UPDATE "Users" SET name = '' WHERE id = 1;
UPDATE orders SET street = '' WHERE id < 3;
DELETE FROM letters WHERE id = 1;
UPDATE letters SET id = 20, body = '' WHERE id = 2;
COMMIT;
SELECT test.equal(test.logged('Ann Quay Lane Medlar Quince'), 'Lane');

BEGIN;
SELECT erase_person('"Users"', '3');
DELETE FROM "Users" WHERE id = 3;
INSERT INTO "Users" VALUES (3, 'Newcomer');
INSERT INTO orders VALUES (3, 3, 'Square');
COMMIT;
SELECT test.equal(test.logged('Cy Road Newcomer Square'), 'Newcomer Square', 'a reused id');

-- After the call, one order loses its user, and another goes to a placeholder account.
INSERT INTO "Users" VALUES (70, 'Gil'), (80, 'Ghost');
INSERT INTO orders VALUES (70, 70, 'Mews'), (71, 70, 'Wharf'), (80, 80, 'Alley');
BEGIN;
SET LOCAL ROLE pg_monitor;
SELECT erase_person('"Users"', '70');
UPDATE orders SET street = '', user_id = CASE WHEN id > 70 THEN 80 END WHERE id >= 70;
COMMIT;
SELECT test.equal(test.logged('Gil Mews Wharf Alley'), 'Alley', 'detached rows');

-- The 1,100 entries make the transaction spill its buffer.
CREATE FUNCTION erase_old() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN PERFORM community_core.erase_audit_record('public.letters', OLD.id::text); RETURN NULL; END $$;
CREATE TRIGGER erase_old AFTER DELETE ON letters FOR EACH ROW EXECUTE FUNCTION erase_old();
BEGIN;
SET LOCAL work_mem = '64kB';
DELETE FROM letters WHERE id = 3;
INSERT INTO letters SELECT generate_series(100, 1200);
ALTER TABLE letters RENAME id TO letter_id;
COMMIT;
SELECT test.equal(test.logged('Sloe'), '', 'a call in a trigger');

\set ON_ERROR_STOP off
SELECT erase_person('"Users"', '4') \; UPDATE "Users" SET name = '' \; SELECT set_option('public_audit.audit_log', 'hold', 'Audit');
\set of_person :SQLSTATE
SELECT erase_audit_record('letters', '4') \; UPDATE letters SET body = '' WHERE letter_id = 4 \;
SELECT set_option('public_audit.audit_log', 'hold', 'Audit');
\set ON_ERROR_STOP on
SELECT test.equal(ARRAY[:'of_person', :'SQLSTATE'], '{55000,55000}', 'a new hold fails the commit');
SELECT test.equal(test.logged('Dora Rowan'), 'Dora Rowan');

BEGIN;
SELECT erase_audit_record('letters', '4'), erase_person('"Users"', '5'), erase_audit_record('"Users"', '5');
DROP TABLE letters, orders;
ALTER TABLE "Users" ALTER id TYPE bigint USING id + 1;
UPDATE "Users" SET name = 'Doris' WHERE id = 5;
COMMIT;
SELECT test.equal(test.logged('Eli Dora Doris'), 'Dora Doris', 'a dropped table and a recomputed key');
SELECT test.equal(min(detail), NULL) FROM verify_audit();

-- Dropping the log does not fail the commit.
BEGIN;
SELECT erase_person('"Users"', '5'), erase_audit_record('"Users"', '5');
UPDATE "Users" SET name = '';
DROP TABLE public_audit.audit_log CASCADE;
COMMIT;
