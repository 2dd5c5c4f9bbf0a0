-- modules: none
-- Two migrations each alter and update prices in one transaction. The table is read as of a moment
-- between the ALTER TABLE and the UPDATE that follows it.
SET search_path = public, community_core;
CREATE TABLE prices (id int PRIMARY KEY, amount int);
SELECT audit_changes('prices');
INSERT INTO prices VALUES (1, 25), (2, 30);
BEGIN;
ALTER TABLE prices ADD cents int DEFAULT 0;
SELECT clock_timestamp() AS within \gset
UPDATE prices SET cents = amount * 100;
COMMIT;
SELECT test.equal(audit_row_at('prices', '1', :'within'), '{"id": 1, "amount": 25}');
SELECT test.equal(jsonb_agg(r), '[{"id": 1, "amount": 25}, {"id": 2, "amount": 30}]') FROM audit_table_at('prices', :'within') r;

BEGIN;
UPDATE prices SET amount = 26 WHERE id = 1;
ALTER TABLE prices ALTER amount TYPE bigint USING amount * 100;
SELECT clock_timestamp() AS within \gset
UPDATE prices SET cents = NULL;
COMMIT;
SELECT test.fails(format($$SELECT audit_table_at('prices', %L)$$, :'within'), '55000', 'converted');
SELECT test.equal(count(*), 2, 'rows after the migration') FROM audit_table_at('prices', now());
