-- modules: forum
-- Each export, verifier and history reader waits for a table that another transaction has locked.
-- That transaction then commits new rows, or a rewrite of the table. The reader runs in a fresh
-- transaction, after a write and after a savepoint, and must always return one complete state.
\ir ../../support/race.sql
SET client_min_messages = error;
SELECT test.dblink_exec('other', 'SET client_min_messages = error; SET search_path = public, community_core');
INSERT INTO auth.users (id) VALUES (test.id(1));
CREATE TABLE members (id int PRIMARY KEY, order_count int NOT NULL DEFAULT 0);
CREATE TABLE invoices (id serial PRIMARY KEY, member_id int NOT NULL DEFAULT 1 REFERENCES members ON DELETE CASCADE,
                       account_id uuid DEFAULT test.id(1));
CREATE TABLE orders (LIKE invoices INCLUDING ALL, FOREIGN KEY (member_id) REFERENCES members ON DELETE CASCADE);
CREATE TABLE test.downloads ();
SELECT community_core.create_rollup('members', 'order_count', 'count(*)', 'orders');
SELECT community_core.audit_tables();
SELECT community_core.declare_people('members');
SELECT community_core.declare_personal_data(t, 'account_id') FROM unnest('{invoices,orders}'::regclass[]) t;
CREATE PROCEDURE sell() LANGUAGE sql AS 'INSERT INTO orders DEFAULT VALUES; INSERT INTO invoices DEFAULT VALUES';
INSERT INTO members VALUES (1);
CALL sell();
CREATE TABLE test.checkpoint AS SELECT community_core.audit_checkpoint('public_audit.audit_log');

-- `may_refuse`: after a rewrite the reader raises 40001, because it cannot change its snapshot.
CREATE TABLE test.readers (is_right text, may_refuse boolean DEFAULT false);
INSERT INTO test.readers
SELECT $$SELECT nullif(count(*) FILTER (WHERE table_name = 'public.orders'), 0) = count(*) FILTER (WHERE table_name = 'public.invoices')
         FROM $$ || export
FROM unnest(ARRAY[$$export_person_of('members', '1')$$, 'export_person(test.id(1))']) export;
INSERT INTO test.readers
SELECT $$SELECT sum((line #>> '{head,0}')::int - (line ->> 'after')::int) = count(line -> 'sequence')
                AND count(line ->> 'entry') = count(line ->> 'values')
         FROM (SELECT $$ || export || '::jsonb) e (line)', true
FROM unnest(ARRAY[$$export_audit('public_audit.audit_log')$$, $$export_audit_since('public_audit.audit_log', (TABLE test.checkpoint))$$]) export;
INSERT INTO test.readers VALUES
    ($$SELECT count(*) = 0 FROM verify_audit('public_audit.audit_log')$$),
    ($$SELECT count(*) = 0 FROM verify_audit_since((TABLE test.checkpoint))$$),
    ($$SELECT count(*) = 0 FROM verify_recording('orders')$$),
    ($$SELECT count(*) = 0 FROM verify_counters('members')$$),
    ($$SELECT count(*) = 0 FROM compare_rollup('members', 'order_count', 'count(*)', 'orders')$$),
    ($$SELECT count(DISTINCT found_in) = 2 FROM verify_erasure('members', '1') WHERE table_name = 'public.orders'$$),
    ($$SELECT count(*) = 1 FROM audit_history('orders', '1')$$),
    ($$SELECT count(*) = 1 FROM audit_feed('orders', key => '1')$$),
    ($$SELECT bool_or(r ->> 'id' = '1') FROM audit_table_at('orders', 'infinity') r$$);
INSERT INTO test.readers VALUES ($$SELECT audit_row_at('orders', '1', 'infinity') ->> 'id' = '1'$$, true);

DO $do$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT * FROM test.readers,
        unnest(ARRAY['', 'INSERT INTO test.downloads SELECT', 'INSERT INTO test.downloads SELECT; SAVEPOINT s']) beginning,
        unnest(ARRAY['LOCK orders; CALL sell()',
                     'LOCK public_audit.audit_log_head; CALL sell()',
                     'ALTER TABLE orders SET UNLOGGED; ALTER TABLE orders SET LOGGED',
                     'ALTER TABLE public_audit.audit_log ALTER id TYPE bigint USING id + 0']) change
    LOOP
        PERFORM test.dblink_exec('other', 'BEGIN; ' || r.beginning);
        CALL test.race(r.change, format('SELECT test.holds((%s))', r.is_right));
        PERFORM test.dblink_exec('other', 'ROLLBACK');
        PERFORM test.equal(error, NULL, r::text) FROM test.other
        WHERE NOT (r.may_refuse AND r.change LIKE 'ALTER%' AND coalesce(error ~ 'rewr', false));
        COMMIT;
    END LOOP;
END
$do$;

-- The exports of a log read it in portions, so a commit can also arrive between two of their lines.
-- generate_series is NULL from the second line on, so the other session sells only once.
SET search_path = public, community_core;
BEGIN;
INSERT INTO test.downloads SELECT;
SELECT format('SELECT test.holds((%s), %L)',
              replace(is_right, '::jsonb)', $$::jsonb, test.dblink_exec('other', repeat('CALL sell()', generate_series(1, 1))))$$),
              'an export ignores a commit after its first line')
FROM test.readers WHERE is_right ~ 'export_audit' \gexec
COMMIT;

CREATE FUNCTION add_order(id int) RETURNS text LANGUAGE sql AS 'INSERT INTO orders (id) VALUES ($1) RETURNING id::text';
SELECT test.holds(EXISTS (SELECT FROM audit_history('orders', id)), 'the history shows the write of its statement'),
       test.holds(EXISTS (SELECT FROM export_person_of('members', '1') WHERE data ->> 'id' = id), 'so does the export')
FROM add_order(-1) id;

-- Under REPEATABLE READ, no snapshot shows both the transaction's state and the rewritten table.
BEGIN ISOLATION LEVEL REPEATABLE READ;
INSERT INTO test.downloads SELECT;
SELECT test.dblink_exec('other', 'ALTER TABLE orders SET UNLOGGED; ALTER TABLE orders SET LOGGED');
SELECT test.fails($$SELECT FROM export_person_of('members', '1')$$, '40001');
ROLLBACK;
