-- modules: none
-- Actors whose ids are not UUIDs write to tables with integer keys, which are audited in two logs.
-- Rows and actors are then erased, including a row with an entry from before its table was
-- erasable.
SET search_path = public, community_core;
CREATE TABLE customers (id int PRIMARY KEY, name text, owner uuid);
CREATE TABLE orders (LIKE customers INCLUDING ALL);
CREATE TABLE notes (LIKE customers INCLUDING ALL);
CREATE TABLE log (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), user_id bigint, record_id int, old_data jsonb, new_data jsonb);
SELECT create_audit_log('log', erasable => '{new_data,user_id}'), audit_changes('notes', 'log'), audit_changes('customers', erasable => false);
SELECT test.fails($$SELECT audit_changes('notes', erasable => true)$$, '22023', 'old_data is not erasable');
SET request.jwt.claims = '{"sub": "7"}';
INSERT INTO customers VALUES (1, 'early');
INSERT INTO notes VALUES (1, 'a');
SET request.jwt.claims = '{"sub": "auth0|ada"}';
BEGIN;
UPDATE notes SET name = 'b';
UPDATE notes SET name = 'c';
UPDATE notes SET name = 'd';
COMMIT;
CLUSTER log USING log_pkey;
SELECT test.equal(array_agg(concat(new_data ->> 'name', actor)), '{a7,b,c,d}') FROM audit_history('notes', '1');

SELECT audit_changes('customers', erasable => true), audit_changes('orders', erasable => true);
INSERT INTO orders VALUES (1, 'stays');
UPDATE customers SET name = 'Zelda';
INSERT INTO customers VALUES (2, 'stays');
SELECT audit_checkpoint() AS checkpoint \gset
BEGIN;
DELETE FROM customers WHERE id = 1;
SELECT test.equal(ARRAY[erased, kept], '{2,1}', 'entries erased and kept') FROM erase_audit_record('customers', '1');
COMMIT;
SELECT test.equal(array_agg(new_data ->> 'name' ORDER BY id), '{early,stays,NULL,stays,NULL}'), test.equal(count(old_data), 0, 'entries with old values')
FROM audit_log;
SELECT test.equal(ARRAY[erased, kept], '{0,1}', 'entries erased and kept by a second call') FROM erase_audit_record('customers', '1');
SELECT test.equal(sum(entries), 2, 'entries of actor 7 erased in both logs') FROM erase_audit_actor('7');
SELECT test.equal(sum(entries), 4, 'entries of Ada erased in audit_log') FROM erase_audit_actor('auth0|ada', 'audit_log');
SELECT test.equal(count(actor_id) + count(user_id), 0, 'actor ids left in the logs') FROM audit_log, log;
SELECT test.equal(count(*), 0, 'seals that contain the actor') FROM audit_log_seal s WHERE s::text ~ 'auth0';

-- A row that belongs to a person can be erased as both, in either order.
CREATE SCHEMA IF NOT EXISTS auth;
CREATE TABLE IF NOT EXISTS auth.users (id uuid PRIMARY KEY);
INSERT INTO auth.users (id) VALUES (test.id(1));
ALTER TABLE customers ADD FOREIGN KEY (owner) REFERENCES auth.users ON DELETE CASCADE;
INSERT INTO customers VALUES (3, 'Zelda', test.id(1)), (4, 'Zelda', test.id(1));
SELECT erase_audit_record('customers', '3');
SELECT erase_audit_subject(test.id(1));
SELECT erase_audit_record('customers', '4');
SELECT test.equal(count(*), 0, 'entries that contain the name') FROM audit_log l WHERE l::text ~ 'Zelda';
SELECT test.equal(min(detail), NULL) FROM verify_audit(checkpoint => :'checkpoint');
