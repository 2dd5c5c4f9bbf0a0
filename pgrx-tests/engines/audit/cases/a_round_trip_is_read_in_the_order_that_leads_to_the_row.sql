-- modules: none
-- slow
-- A transaction changes a column and changes it back, so its two entries fit either order. In
-- baskets, a trigger clears the flag, and its entry is the older one. The rows predate the recording.
SET search_path = public, community_core;
CREATE TABLE baskets (id int PRIMARY KEY, quantity int, total int, is_stale boolean DEFAULT false) PARTITION BY RANGE (id);
CREATE TABLE baskets_low PARTITION OF baskets FOR VALUES FROM (0) TO (10);
CREATE TABLE baskets_high PARTITION OF baskets DEFAULT;
INSERT INTO baskets SELECT generate_series(1, 3), 0, 0;
CREATE FUNCTION recompute() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE baskets SET total = NEW.quantity * 5, is_stale = false WHERE id = NEW.id;
    RETURN NULL;
END $$;
CREATE TRIGGER recompute AFTER UPDATE ON baskets FOR EACH ROW WHEN (NEW.is_stale) EXECUTE FUNCTION recompute();
CREATE TABLE seats (place int PRIMARY KEY DEFERRABLE, class text);
INSERT INTO seats VALUES (1, 'economy'), (2, 'economy');
CREATE TABLE machines (id int PRIMARY KEY, state text);
SELECT audit_tables();

UPDATE baskets SET quantity = 2, is_stale = true;
SELECT clock_timestamp() AS saved \gset
UPDATE baskets SET quantity = 3, is_stale = true;
SELECT test.equal(audit_row_at('baskets', id::text, now()), to_jsonb(b)) FROM baskets b;
SELECT test.equal(array_agg(new_data ->> 'is_stale'), '{true,false,true,false}') FROM audit_history('baskets', '1');
SELECT test.equal(count(*), 0, 'false alarms') FROM verify_recording('baskets');

-- The order is the same after the row is deleted, another partition is truncated, or the flag is renamed.
DELETE FROM baskets WHERE id = 2;
TRUNCATE baskets_high;
DROP TRIGGER recompute ON baskets;
ALTER TABLE baskets RENAME is_stale TO needs_total;
SELECT test.equal(audit_row_at('baskets', id, :'saved') - 'id', '{"quantity": 2, "total": 10, "is_stale": false}') FROM unnest('{1,2}'::text[]) id;
SELECT test.equal(count(*), 0, 'false alarms after the rename') FROM verify_recording('baskets');

-- A reader of the log needs no privilege on the table for the order.
GRANT USAGE ON SCHEMA public_audit TO authenticated;
GRANT SELECT ON public_audit.audit_log TO authenticated;
SET ROLE authenticated;
SELECT test.equal(array_agg(new_data ->> 'is_stale'), '{true,false,true,false}') FROM audit_history('baskets', '1');
RESET ROLE;

-- One row leaves key 2, and an equal one arrives there.
SELECT clock_timestamp() AS unshifted \gset
UPDATE seats SET place = place + 1;
SELECT test.equal(audit_row_at('seats', '2', now()), '{"place": 2, "class": "economy"}');
ALTER TABLE seats RENAME class TO fare;
DELETE FROM seats WHERE place = 2;
SELECT test.equal(array_agg(r ->> 'place' ORDER BY r ->> 'place'), '{1,2}') FROM audit_table_at('seats', :'unshifted') r;

-- Two equal rows swap their keys. After a TRUNCATE, one row may as well have moved there and back.
CREATE TABLE chairs (place int PRIMARY KEY DEFERRABLE);
INSERT INTO chairs VALUES (1), (2);
SELECT audit_tables();
UPDATE chairs SET place = 3 - place;
SELECT clock_timestamp() AS swapped \gset
BEGIN;
SELECT erase_audit_record('chairs', place::text) FROM chairs;
SELECT test.equal(count(*), 0, 'false alarms after an erasure') FROM verify_recording('chairs');
ROLLBACK;
TRUNCATE chairs;
SELECT test.fails(format($$SELECT audit_row_at('chairs', '2', %L)$$, :'swapped'), '55000', 'several orders');
SELECT test.equal(audit_row_at('chairs', '2', now()), NULL, 'the hint to ask for a later time');

-- A row gets key 2, and a trigger then updates it. Only the entry of the move is erased.
CREATE TABLE desks (id int PRIMARY KEY, moves int);
INSERT INTO desks VALUES (1, 0);
CREATE FUNCTION count_move() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE desks SET moves = moves + 1; RETURN NULL; END';
CREATE TRIGGER count_move AFTER UPDATE OF id ON desks FOR EACH ROW EXECUTE FUNCTION count_move();
SELECT audit_tables();
SELECT set_option('desks', 'record', 'rows'), clock_timestamp() AS unmoved \gset
UPDATE desks SET id = 2;
SELECT erase_audit_record('desks', '1');
SELECT test.equal(audit_row_at('desks', '2', :'unmoved'), NULL, 'before the move');
SELECT test.equal(audit_row_at('desks', '2', now()), '{"id": 2, "moves": 1}');

-- The logged value busy is outdated after a replaced column, a gap and a TRUNCATE.
\set round_trip 'BEGIN; UPDATE machines SET state = ''busy''; UPDATE machines SET state = ''idle''; COMMIT'
INSERT INTO machines VALUES (1, 'busy');
ALTER TABLE machines DROP state, ADD state text DEFAULT 'idle';
:round_trip;
SELECT test.equal(audit_row_at('machines', '1', now()) ->> 'state', 'idle', 'after a replaced column');
UPDATE machines SET state = 'busy';
ALTER TABLE machines DISABLE TRIGGER USER;
UPDATE machines SET state = 'idle';
ALTER TABLE machines ENABLE TRIGGER USER;
:round_trip;
SELECT test.equal(audit_row_at('machines', '1', now()) ->> 'state', 'idle', 'after a gap');
TRUNCATE machines;
BEGIN;
INSERT INTO machines VALUES (1, 'idle');
DELETE FROM machines;
COMMIT;
SELECT test.equal(audit_row_at('machines', '1', now()), NULL, 'after a TRUNCATE');
SELECT test.equal(count(*), 0, 'false alarms after a TRUNCATE') FROM verify_recording('machines');

-- The current row does not overrule earlier entries, or this unlogged write would go unnoticed.
INSERT INTO machines VALUES (2, 'idle');
:round_trip;
SET session_replication_role = replica;
UPDATE machines SET state = 'busy';
RESET session_replication_role;
SELECT test.equal(array_agg(key), '{2}') FROM verify_recording('machines');
