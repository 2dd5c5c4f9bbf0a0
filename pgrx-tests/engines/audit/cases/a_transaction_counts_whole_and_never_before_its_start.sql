-- modules: none
-- Two wallets are read as of a moment inside the transaction that moves coins between them. Then
-- backdated entries are inserted by hand into the default log and into a custom one.
SET search_path = public, community_core;
CREATE TABLE wallets (id int PRIMARY KEY, coins int);
CREATE TABLE receipts (id int PRIMARY KEY);
SELECT audit_changes('wallets'), audit_changes('receipts');
INSERT INTO wallets VALUES (1, 10), (2, 20);
BEGIN;
UPDATE wallets SET coins = 5 WHERE id = 1;
UPDATE wallets SET coins = 25 WHERE id = 2;
SELECT clock_timestamp() AS within \gset
INSERT INTO receipts VALUES (1);
COMMIT;
SELECT test.equal(array_agg(r ->> 'coins' ORDER BY r -> 'id'), '{10,20}', 'coins of both wallets before the transfer')
FROM audit_table_at('wallets', :'within') r;
SELECT test.equal(audit_row_at('wallets', '1', :'within') ->> 'coins', '10', 'coins before the transfer');

SELECT clock_timestamp() AS closing \gset
INSERT INTO audit_log (table_schema, table_name, operation, record_id, old_data, new_data, happened_at, login)
VALUES ('public', 'wallets', 'UPDATE', '1', '{"id": 1, "coins": 5}', '{"id": 1, "coins": 0}', '2001-01-01', 'another');
SELECT test.holds(bool_and(login = session_user AND happened_at >= created_at), 'a ready-made log sets both') FROM audit_log;
SELECT test.equal(audit_row_at('wallets', '1', :'closing') ->> 'coins', '5', 'coins without the backdated entry');

CREATE TABLE diary (id serial PRIMARY KEY, operation text, record_id text, old_data jsonb, new_data jsonb,
                    created_at timestamptz DEFAULT now(), happened_at timestamptz DEFAULT clock_timestamp(), login text);
CREATE TABLE notes (id int PRIMARY KEY, words text);
SELECT create_audit_log('diary'), audit_changes('notes', 'diary');
INSERT INTO notes VALUES (1, 'true');
SELECT clock_timestamp() AS closing \gset
INSERT INTO diary (operation, record_id, old_data, new_data, happened_at, login)
VALUES ('UPDATE', '1', '{"id": 1, "words": "true"}', '{"id": 1, "words": "false"}', '2001-01-01', 'another');
SELECT test.equal(count(*), 1, 'the application keeps its values') FROM diary WHERE (happened_at, login) = ('2001-01-01', 'another');
SELECT test.equal(audit_row_at('notes', '1', :'closing') ->> 'words', 'true');

ALTER TABLE diary DISABLE TRIGGER audit_append;
INSERT INTO diary (operation) VALUES ('late');
ALTER TABLE diary ENABLE TRIGGER audit_append;
SELECT seal_audit('diary');
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('diary')"`
SELECT test.holds(:'said' ~ 'sealed 1 entries that were written without seals.*status 0', :'said');
