-- Runs history, feed, undo and erasure in schema :shape, over a log with :columns beside the usual ones.
CREATE SCHEMA :shape;
SET search_path = :shape, community_core;
CREATE TABLE journal (:columns, transaction_id xid8, table_name text, operation text, old_data jsonb, new_data jsonb);
CREATE INDEX ON journal (at);
CREATE TABLE users (id int PRIMARY KEY);
INSERT INTO users VALUES (1), (2);
CREATE TABLE pots (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE, name text, price int);
SELECT create_audit_log('journal', erasable => '{actor_id, old_data, new_data}');
SELECT audit_changes('pots', 'journal', erasable => true), declare_people('users'), set_option('journal', 'erase_after', '0');
SELECT clock_timestamp() AS began \gset
INSERT INTO pots VALUES (11, 1, 'Copper', 50), (12, 2, 'Steel', 20);
ALTER TABLE pots RENAME TO kettles;
ALTER TABLE kettles ADD new_price bigint;
UPDATE kettles SET new_price = price;
ALTER TABLE kettles DROP price;
ALTER TABLE kettles RENAME new_price TO price;
SELECT clock_timestamp() AS migrated \gset
BEGIN;
SET LOCAL request.jwt.claims = '{"sub": "ABCDEF00-0000-4000-8000-000000000001"}';
UPDATE kettles SET name = 'Coper', price = 99 WHERE id = 11;
UPDATE kettles SET price = 98 WHERE id = 12;
COMMIT;

SELECT test.equal(string_agg(new_data ->> 'price', ' '), '50 50 99', :'shape'),
       test.holds(bool_and(changed_at BETWEEN :'began' AND now()), :'shape')
FROM audit_history('kettles', '11');
SELECT test.equal(audit_row_at('kettles', '11', :'migrated') ->> 'price', '50', :'shape');
SELECT test.equal(string_agg(key, ' ' ORDER BY key), '11 12', :'shape'), min(entry) AS entry
FROM audit_feed('journal', actor => 'ABCDEF00-0000-4000-8000-000000000001', since => :'migrated') \gset
SELECT test.equal(count(*), 2, :'shape') FROM undo_transaction('kettles', :'entry');
SELECT test.equal(string_agg(name || price, ' ' ORDER BY id), 'Copper50 Steel20', :'shape') FROM kettles;

BEGIN;
UPDATE kettles SET name = name || price;
ALTER TABLE kettles DROP price;
COMMIT;
SELECT test.fails(format('SELECT undo_transaction(%L, %L)', table_name, entry), '55000', 'also dropped')
FROM audit_feed('kettles', page_size => 1);

DELETE FROM users WHERE id = 1;
SELECT test.equal(count(*) FILTER (WHERE l::text ~ 'Cop'), 0, :'shape'), test.equal(count(*) FILTER (WHERE l::text ~ 'Steel'), 5, :'shape')
FROM journal l;
