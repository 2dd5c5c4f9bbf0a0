-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE log (id int PRIMARY KEY, person uuid, amount numeric, tags text[], day date, note text);
SELECT create_audit_log('log', erasable => '{person}');
INSERT INTO log VALUES (1, test.id(1), -12000.50, '{a,NULL}', '2031-05-17', E'two\nlines');
SELECT erase_audit_subject(test.id(1));
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('log')" '' --show`
SELECT test.holds(:'said' ~ 'id: 1\s+person: \(erased\)\s+amount: -12000.50\s+tags: \{a,NULL\}\s+day: 2031-05-17\s+note: two\\nlines', :'said');

CREATE TABLE damage (number int, line int, field text, value jsonb);
INSERT INTO damage VALUES (1, 1, 'columns', '[]'), (2, 2, 'head', '7'), (3, 3, 'digest', '"xyz"'), (4, 3, 'sequence', '1e30'),
                          (5, 3, 'personal', '[1]'), (6, 3, 'values', '{"id": 1}');
CREATE VIEW damaged AS SELECT d.number, CASE place WHEN d.line THEN jsonb_set(e.line::jsonb, ARRAY[field], value)::text ELSE e.line END AS line
FROM damage d, export_audit('log') WITH ORDINALITY AS e (line, place) ORDER BY place;
\set said `for n in 1 2 3 4 5 6; do $TESTS/engines/audit/review "SELECT line FROM damaged WHERE number = $n"; done`
SELECT test.holds(:'said' ~ format('line %s: ''%s'' must be [^\n]*\nstatus 2', line, field), :'said') FROM damage;
\set said `$TESTS/engines/audit/review "SELECT '[]'"`
SELECT test.holds(:'said' ~ 'line 1: a line of an export must be a JSON object', :'said');
\set export '"SELECT community_core.export_audit(''log'')"'
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('log') FROM generate_series(1, 2)"; $TESTS/engines/audit/review :export :export`
SELECT test.holds(:'said' ~ 'a second export begins here.*line 1: this is an export, not a checkpoint', :'said');
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('log', since => 2)" "SELECT community_core.audit_checkpoint('log')"`
SELECT test.holds(:'said' ~ 'leaves out the checkpoint''s 2 entries; pass --partial.*status 1', :'said');
