-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE members (team int, person text, rank text, PRIMARY KEY (team, person));
ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO authenticated;
INSERT INTO members VALUES (0, 'old', 'founder');
SELECT audit_changes('members');
SELECT now() AS start \gset
INSERT INTO members VALUES (1, 'ada', 'guest'), (1, 'ben', 'guest');
SELECT now() AS joined \gset
BEGIN;
SET LOCAL request.jwt.claims = '{"sub": 7}';
SET LOCAL community_core.audit_context = 'request 1';
UPDATE members SET rank = 'admin';
SELECT pg_current_xact_id() AS transaction \gset
COMMIT;
SELECT test.equal(array_agg(concat_ws(' ', actor, changed_columns, context)), ARRAY['{person,rank,team}', '7 {rank} request 1']),
       test.holds(bool_or(transaction_id = :'transaction'))
FROM audit_history('members', '["1","ada"]');
SELECT test.equal(audit_row_at('members', '[1, "ada"]', :'start'), NULL);
SELECT test.equal(audit_row_at('members', '[1, "ada"]', :'joined') ->> 'rank', 'guest');
SELECT test.equal(audit_row_at('members', '[0, "old"]', :'joined') ->> 'rank', 'founder');
SELECT test.fails($$SELECT audit_history('members', '1')$$, '22023', 'team, person');

SET ROLE authenticated;
SELECT test.fails($$SELECT audit_history('members', '[1, "ada"]')$$, '42501', 'audit_log');
RESET ROLE;
GRANT SELECT ON audit_log TO authenticated;
ALTER TABLE audit_log ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON audit_log FOR SELECT USING (actor_id = '7');
INSERT INTO members SELECT n, 'other' FROM generate_series(1, 2000) AS n;
BEGIN;
SET LOCAL ROLE authenticated;
SELECT pg_stat_get_xact_numscans('audit_log'::regclass) AS scans \gset
SELECT test.equal(array_agg(operation), '{UPDATE}') FROM audit_history('members', '[1, "ada"]');
SELECT test.equal(pg_stat_get_xact_numscans('audit_log'::regclass), :scans, 'an index finds the entries');
COMMIT;

UPDATE members SET team = 2 WHERE person = 'ben';
SELECT test.equal(audit_row_at('members', '[1, "ben"]', now()), NULL);
SELECT test.equal(audit_row_at('members', '[2, "ben"]', now()) ->> 'rank', 'admin');

CREATE TABLE numbers (id int PRIMARY KEY, value int) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF numbers FOR VALUES FROM (0) TO (10);
CREATE TABLE high PARTITION OF numbers DEFAULT;
INSERT INTO numbers SELECT n, n FROM generate_series(1, 50001) AS n;
SELECT audit_changes('numbers', erasable => false);
UPDATE numbers SET value = -value;
SELECT test.equal(count(*), 6, 'bulk entries') FROM audit_log WHERE table_name = 'numbers';
TRUNCATE low;
SELECT test.equal(audit_row_at('numbers', '12345', now()), '{"id": 12345, "value": -12345}');
SELECT test.equal(array_agg(operation), '{UPDATE,TRUNCATE}') FROM audit_history('numbers', '3');

ALTER TABLE numbers RENAME id TO number;
ALTER TABLE numbers RENAME TO figures;
DELETE FROM figures WHERE number = 12345;
SELECT test.equal(array_agg(operation), '{UPDATE,DELETE}') FROM audit_history('figures', '12345');
SELECT test.equal(min(detail), NULL) FROM verify_audit();
