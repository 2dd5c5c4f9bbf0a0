-- modules: none
-- The rows predate auditing, and a trigger clears their flag. Only the current row shows the order
-- of the two changes, until the column is dropped or the triggers are disabled.
SET search_path = public, community_core;
CREATE TABLE baskets (id int PRIMARY KEY, is_stale bool);
CREATE TABLE carts (LIKE baskets INCLUDING ALL);
INSERT INTO baskets VALUES (1, false);
INSERT INTO carts VALUES (1, false);
CREATE FUNCTION clear() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('UPDATE %I SET is_stale = false WHERE is_stale', TG_TABLE_NAME);
    RETURN NULL;
END $$;
CREATE TRIGGER clear AFTER UPDATE ON baskets FOR EACH ROW EXECUTE FUNCTION clear();
CREATE TRIGGER clear AFTER UPDATE ON carts FOR EACH ROW EXECUTE FUNCTION clear();
SELECT audit_changes('baskets'), audit_changes('carts');
UPDATE baskets SET is_stale = true;
UPDATE carts SET is_stale = true;
SELECT clock_timestamp() AS cleared \gset
\set said `psql -XAtqc "SELECT community_core.audit_row_at('baskets', '1', :'cleared')" 2>&1`
SELECT test.equal(:'said'::text, '{"id": 1, "is_stale": false}');

ALTER TABLE baskets DROP is_stale;
SELECT test.fails(format($$SELECT audit_row_at('baskets', '1', %L)$$, :'cleared'), '55000', 'several orders');
SELECT test.equal(audit_row_at('baskets', '1', now()), '{"id": 1}');

-- The current row is no evidence for a time before a gap.
ALTER TABLE carts DISABLE TRIGGER USER;
UPDATE carts SET is_stale = true;
ALTER TABLE carts ENABLE TRIGGER USER;
SELECT test.fails(format($$SELECT audit_row_at('carts', '1', %L)$$, :'cleared'), '55000', 'several orders');
SELECT test.equal(audit_row_at('carts', '1', now()), '{"id": 1, "is_stale": true}');
SELECT test.equal(erased, 2) FROM erase_audit_record('carts', '1');
