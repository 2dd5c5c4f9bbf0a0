-- modules: none
-- The table pots is audited in a custom log without a timestamp column. An undo is tried after a
-- column is renamed, and again after it is dropped and added back.
\ir ../undoing.sql
CREATE TABLE audit_log (id serial PRIMARY KEY, transaction_id xid8, table_name text, operation text, record_id text,
                        old_data jsonb, new_data jsonb);
CREATE TABLE pots (id int PRIMARY KEY, name text, cost int);
SELECT create_audit_log('audit_log'), audit_changes('pots', 'audit_log');
INSERT INTO pots VALUES (11, 'Copper', 50);
ALTER TABLE pots RENAME cost TO price;
UPDATE pots SET price = 99;
SELECT undo() \gexec
SELECT test.equal(price, 50, 'price after the undo') FROM pots;
ALTER TABLE pots DROP price, ADD price int;
UPDATE pots SET name = 'Coper', price = 99;
SELECT test.fails(call, '55000', 'has no time.*"price"') FROM unnest(ARRAY[undo(), $$SELECT restore_row('pots', '11', '1')$$]) call;
