-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE log (id int PRIMARY KEY, topic text, person uuid);
INSERT INTO log VALUES (0, 'a', NULL);
SELECT create_audit_log('log', '{topic}', '{person}');
INSERT INTO log SELECT n, CASE n % 2 WHEN 0 THEN 'a' ELSE 'b' END, test.id(n) FROM generate_series(1, 6) n;
ALTER TABLE log ADD token uuid DEFAULT gen_random_uuid();
CREATE TABLE kept AS SELECT 'no keep' AS name, audit_checkpoint('log') AS checkpoint;
SELECT test.fails($$SELECT cut_audit_batch('log')$$, '55000', 'no retention period');
SELECT test.fails($$SELECT set_option('log', 'keep', '-1 day')$$, '22023');
SELECT set_option('log', 'keep', '7 years');
INSERT INTO kept SELECT 'long keep', audit_checkpoint('log');
SELECT test.fails($$SELECT cut_audit_batch('log', now())$$, '22023', '7 years');
CALL cut_audit_log('log');
SELECT set_option('log', 'keep', '1 microsecond'), set_option('log', 'hold', 'case 17');
INSERT INTO kept SELECT 'hold', audit_checkpoint('log');
SELECT test.fails($$SELECT cut_audit_batch('log')$$, '55000', 'case 17');
CALL maintain();
SELECT test.equal(count(*), 7) FROM log;
SELECT set_option('log', 'hold', NULL);
SELECT clock_timestamp() AS border \gset
INSERT INTO log VALUES (7, 'a', test.id(7));
SELECT erase_audit_subject(test.id(2));
INSERT INTO kept SELECT 'allows', audit_checkpoint('log');

BEGIN;
ALTER TABLE log DISABLE TRIGGER audit_append_only;
UPDATE log SET person = NULL WHERE id = 3;
ALTER TABLE log ENABLE ALWAYS TRIGGER audit_append_only;
SELECT test.fails($$SELECT cut_audit_batch('log')$$, '55000', 'changed');
ROLLBACK;

CALL cut_audit_log('log', :'border');
SELECT test.equal(array_agg(id), '{7}') FROM log;
SELECT test.equal(count(personal), 1) FROM log_seal;
INSERT INTO log VALUES (1, 'b');
INSERT INTO kept SELECT 'later', audit_checkpoint('log');
SELECT test.equal(min(detail), NULL) FROM verify_audit();
SELECT test.equal(array_agg(format('%s: %s', name, fault) ORDER BY name), '{hold: cut,long keep: cut,no keep: cut}')
FROM kept, verify_audit('log', 'a', checkpoint);
\set export '"SELECT community_core.export_audit(''log'')"'
\set said `$TESTS/engines/audit/review :export "SELECT checkpoint FROM kept WHERE name IN ('allows', 'later')"`
SELECT test.holds(:'said' ~ 'cut: postgres removed 7 entries.*status 0', :'said');
\set said `$TESTS/engines/audit/review :export "SELECT checkpoint FROM kept WHERE name IN ('hold', 'long keep', 'no keep')"`
SELECT test.equal(ARRAY(SELECT (regexp_matches(:'said', '^a\t1\t\tcut\t.* checkpoint (.*)$', 'gn'))[1]), '{has a hold,has no keep,keeps them longer}', :'said');

BEGIN;
ALTER TABLE log DISABLE TRIGGER audit_append_only;
DELETE FROM log WHERE id = 7;
SELECT test.equal(array_agg(entry), '{7}', 'a hole behind the cut') FROM verify_audit() WHERE fault = 'missing';
ROLLBACK;

CALL maintain();
SELECT test.equal(count(*), 0) FROM log;
SELECT test.equal(min(detail), NULL) FROM verify_audit();
SELECT count(*) AS seals FROM log_seal \gset
CALL maintain();
SELECT test.equal(count(*), :seals, 'an idle run seals nothing') FROM log_seal;
