-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE log (id int PRIMARY KEY, team text, amount int);
SELECT create_audit_log('log', '{team}');
INSERT INTO log VALUES (1, 'a', 11), (2, 'a', 12), (3, 'a', 13), (4, 'b', 14), (5, 'b', 15), (6, 'b', 16);
CREATE TABLE kept AS SELECT audit_checkpoint('log') AS checkpoint;
INSERT INTO log VALUES (7, 'a', 17), (8, 'b', 18);
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('log', since => 2)" "TABLE kept"`
SELECT test.holds(:'said' ~ 'leaves out the checkpoint''s 2 entries.*status 1', :'said');
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('log', since => 4)" "TABLE kept" --partial`
SELECT test.holds(:'said' ~ 'entries from 4 to 4, which follow the checkpoint.*status 1', :'said');
CREATE VIEW one_chain AS SELECT line FROM kept, export_audit_since('log', checkpoint) line WHERE line::json ->> 'chain' IS DISTINCT FROM 'b';
\set said `$TESTS/engines/audit/review "TABLE one_chain" "TABLE kept" --partial`
SELECT test.holds(:'said' ~ '^b\t3\t\tcheckpoint.*status 1', :'said');
CREATE VIEW unlisted AS SELECT CASE place WHEN 1 THEN jsonb_set(line::jsonb, '{fills}', '[]')::text ELSE line END
FROM export_audit('log') WITH ORDINALITY AS e (line, place);
\set said `$TESTS/engines/audit/review "TABLE unlisted" "" --show`
SELECT test.holds(:'said' ~ 'amount: 18', :'said');

INSERT INTO log VALUES (9, 'c', 19);
ALTER TABLE log_head DISABLE TRIGGER audit_protect;
DELETE FROM log_head WHERE chain IN ('a', 'c');
ALTER TABLE log_head ENABLE ALWAYS TRIGGER audit_protect;
SELECT test.equal(array_agg(chain || ' ' || fault), '{a missing head,c missing head}') FROM kept, verify_audit_since(checkpoint);
