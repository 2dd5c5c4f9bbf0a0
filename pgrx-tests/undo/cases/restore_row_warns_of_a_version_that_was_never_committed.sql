-- modules: none
-- Two transactions each write the same row several times. restore_row is called for versions from
-- the middle of a transaction, and for versions that were committed.
\ir ../undoing.sql
CREATE TABLE labels (id int PRIMARY KEY, product int, updated_at timestamptz);
SELECT audit_changes('labels');
BEGIN;
INSERT INTO labels VALUES (1);
UPDATE labels SET product = 7;
UPDATE labels SET updated_at = now();
COMMIT;
BEGIN;
UPDATE labels SET product = NULL;
DELETE FROM labels;
COMMIT;
SELECT string_agg(call, '') FILTER (WHERE is_committed) AS committed, string_agg(call, '') FILTER (WHERE NOT is_committed) AS passing
FROM (VALUES ($$'1'$$, false), ($$'2', before => true$$, false), ($$'4'$$, false), ($$'5'$$, false),
             ($$'2'$$, true), ($$'3'$$, true), ($$'4', before => true$$, true), ($$'1', '{"product": 7}'$$, true)) v (arguments, is_committed),
     format($$SELECT community_core.restore_row('labels', '1', %s) -> 'product';$$, arguments) call \gset
\set said `psql -XAtqc :'passing' 2>&1`
SELECT test.equal(regexp_count(:'said', 'never committed'), 4, :'said'), test.equal(regexp_count(:'said', 'null'), 4, 'restored versions without a product');
\set said `psql -XAtqc :'committed' 2>&1`
SELECT test.equal(:'said', E'7\n7\n7\n7', 'product of each version, without a warning');
