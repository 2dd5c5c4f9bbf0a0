-- modules: none
-- After several audited writes, a migration copies wallets.cents to a new column, which then takes
-- its name. Undo and restore_row are tried on the earlier writes.
\ir ../undoing.sql
CREATE TABLE wallets (id int PRIMARY KEY, label text, cents int NOT NULL DEFAULT 0);
INSERT INTO wallets SELECT id, 'old', 2000 FROM generate_series(501, 505) id;
SELECT audit_changes('wallets');
DELETE FROM wallets WHERE id = 501;
SELECT undo() AS deletion, last_entry() AS deleted \gset
UPDATE wallets SET label = 'new', cents = 1 WHERE id = 502;
SELECT undo() AS payment, last_entry() AS paid \gset
UPDATE wallets SET label = 'new' WHERE id = 503;
SELECT undo() AS relabelling \gset
INSERT INTO wallets VALUES (506, 'new', 0);
SELECT undo() AS insertion \gset
ALTER TABLE wallets ADD wide bigint NOT NULL DEFAULT 0;
UPDATE wallets SET label = 'new', cents = 1 WHERE id = 504;
SELECT undo() AS payment_before_backfill \gset
UPDATE wallets SET wide = cents;
SELECT undo() AS backfill \gset

CREATE TABLE refused AS SELECT unnest(ARRAY[:'deletion', :'payment', :'payment_before_backfill', :'backfill',
    format($$SELECT restore_row('wallets', '501', %L)$$, :deleted),
    format($$SELECT restore_row('wallets', '502', %L, before => true)$$, :paid)]) AS call;
\set all_are_refused 'SELECT test.fails(call, ''55000'', ''another column replaced it.*overrides'') FROM refused'

-- The original is renamed. Once it has its name back, nothing is replaced.
BEGIN;
ALTER TABLE wallets RENAME cents TO narrow;
ALTER TABLE wallets RENAME wide TO cents;
:all_are_refused;
ALTER TABLE wallets RENAME cents TO wide;
ALTER TABLE wallets RENAME narrow TO cents;
SELECT test.fails(:'payment', '55000', 'inexact public.wallets');
SELECT revert_changes('wallets', :'paid', confirm => '{inexact public.wallets}');
SELECT test.equal(cents, 2000, 'cents after the payment is undone') FROM wallets WHERE id = 502;
ROLLBACK;

-- The column has other names before and after its replacement.
BEGIN;
ALTER TABLE wallets RENAME cents TO amount;
ALTER TABLE wallets DROP amount;
ALTER TABLE wallets RENAME wide TO amount;
ALTER TABLE wallets RENAME amount TO balance;
:all_are_refused;
ROLLBACK;

-- A column that was excluded since does not count as replaced.
BEGIN;
ALTER TABLE wallets DROP wide;
SELECT audit_changes('wallets', exclude => '{label}');
SELECT audit_changes('wallets', exclude => '{}');
SELECT revert_changes('wallets', :'deleted', confirm => '{inexact public.wallets}');
SELECT test.equal(cents, 2000, 'cents of the restored wallet') FROM wallets WHERE id = 501;
ROLLBACK;

ALTER TABLE wallets DROP cents;
ALTER TABLE wallets RENAME wide TO cents;
:all_are_refused;
:relabelling;
:insertion;
SELECT restore_row('wallets', '501', :'deleted', '{"cents": 2000}');
SELECT restore_row('wallets', '502', :'paid', '{"cents": 2000}', before => true);
SELECT test.equal(array_agg(id ORDER BY id), '{501, 502, 503, 505}', 'wallets with their original values') FROM wallets WHERE (label, cents) = ('old', 2000);
SELECT test.equal(count(*), 5, 'number of wallets') FROM wallets;
