-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE log (id int PRIMARY KEY, person uuid);
INSERT INTO log SELECT generate_series(1, 45);
SELECT create_audit_log('log', erasable => '{person}'), set_option('log', 'keep', '1 microsecond');
CREATE TABLE kept AS SELECT audit_checkpoint('log') AS checkpoint;
INSERT INTO log SELECT n, test.id(n) FROM generate_series(46, 60) n;
INSERT INTO kept SELECT audit_checkpoint('log');
SELECT erase_audit_subject(test.id(50));
INSERT INTO log SELECT generate_series(61, 90);
SELECT clock_timestamp() AS border \gset
INSERT INTO log SELECT generate_series(91, 100);
INSERT INTO kept SELECT audit_checkpoint('log');
INSERT INTO log SELECT generate_series(101, 110);
CREATE VIEW exported AS SELECT checkpoint, line::jsonb - '{entry,values,personal}'::text[] AS line
FROM kept, export_audit_since('log', checkpoint) AS line WHERE line::jsonb ->> 'chain' = '';
CREATE TABLE archive AS TABLE exported;

CALL cut_audit_log('log', :'border');
SELECT test.equal(min(detail), NULL) FROM kept, verify_audit('log', checkpoint => checkpoint);
CALL cut_audit_log('log');
SELECT test.equal(array_agg(sequence ORDER BY sequence), '{1,41,46,61,62,81}', 'blocks, times and orders divide packs')
FROM log_seal WHERE chain = '';
SELECT test.equal(count(*), 0) FROM ((TABLE archive EXCEPT ALL TABLE exported) UNION ALL (TABLE exported EXCEPT ALL TABLE archive)) AS other;
INSERT INTO log VALUES (111);
SELECT test.equal(min(detail), NULL) FROM kept, verify_audit('log', checkpoint => checkpoint);
SELECT test.equal(min(detail), NULL) FROM kept, verify_audit_since(checkpoint);
\set export '"SELECT community_core.export_audit(''log'')"'
\set said `$TESTS/engines/audit/review :export "TABLE kept"`
SELECT test.holds(:'said' ~ 'status 0', :'said');

-- The byte belongs to the time of seal 47.
ALTER TABLE log_seal DISABLE TRIGGER audit_protect;
UPDATE log_seal SET digest = set_byte(digest, 34, get_byte(digest, 34) # 1) WHERE (chain, sequence) = ('', 46);
ALTER TABLE log_seal ENABLE ALWAYS TRIGGER audit_protect;
SELECT test.equal(array_agg(sequence), '{61}') FROM verify_audit('log') WHERE fault = 'broken link';
\set said `$TESTS/engines/audit/review :export`
SELECT test.holds(:'said' ~ '61\t\tbroken link', :'said');
