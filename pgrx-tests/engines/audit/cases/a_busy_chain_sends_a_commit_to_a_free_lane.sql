-- modules: none
-- slow
SET search_path = public, community_core;
\ir ../../ddl/session.sql
CREATE TABLE log (id int PRIMARY KEY, topic text, person uuid);
SELECT create_audit_log('log', '{topic}', '{person}'), set_option('log', 'lanes', '3');
SELECT test.fails($$SELECT set_option('log', 'lanes', '65')$$, '22023', '1 to 64');
SET lock_timeout = '2s';
SELECT test.dblink_connect('other', :'connection');
-- The first prepared transaction creates the head, and the second one updates it.
SELECT test.dblink_exec('other', format($$BEGIN; INSERT INTO log VALUES (1, 'a'); PREPARE TRANSACTION %L$$, :'DBNAME'));
INSERT INTO log VALUES (2, 'a', test.id(2));
COMMIT PREPARED :'DBNAME';
CREATE TABLE kept AS SELECT audit_checkpoint('log') AS checkpoint;
SELECT test.dblink_exec('other', format($$BEGIN; INSERT INTO log VALUES (3, 'a'); PREPARE TRANSACTION %L$$, :'DBNAME'));
-- The order needs the second lane, so the entry goes there too.
BEGIN;
INSERT INTO log VALUES (4, 'a');
SELECT erase_audit_subject(test.id(2));
COMMIT;
ROLLBACK PREPARED :'DBNAME';
INSERT INTO log VALUES (5, 'a'), (6, '~lane 2 of a');
SELECT test.equal(array_agg(format('%s: %s', chain, coalesce(entry::text, 'order')) ORDER BY chain, sequence),
    '{a: 1,a: 5,~lane 1 of ~lane 2 of a: 6,~lane 2 of a: 2,~lane 2 of a: 4,~lane 2 of a: order}') FROM log_seal;
SELECT test.equal(chains, 2) FROM audit_logs();
SELECT test.equal(min(detail), NULL) FROM kept, verify_audit('log', 'a', checkpoint);

SELECT test.fails($$SELECT export_audit('log', 'a', 1)$$, '22023', 'export_audit_since');
SELECT test.equal(array_agg(line::jsonb ->> 'entry'), '{5,6,4}')
FROM kept, export_audit_since('log', checkpoint) AS line WHERE line::jsonb ->> 'entry' IS NOT NULL;
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit_since('log', checkpoint) FROM kept" "TABLE kept" --partial`
SELECT test.holds(:'said' ~ '3 entries in 2 chains, 0 faults.*3 entries are newer.*erasure: ', :'said');

ALTER TABLE log DISABLE TRIGGER audit_append_only;
DELETE FROM log WHERE id IN (1, 4);
SELECT test.equal(array_agg(entry), '{1,4}', 'naming a chain includes its lanes') FROM verify_audit('log', 'a') WHERE fault = 'missing';
SELECT test.equal(array_agg(entry), '{4}', 'only what is new') FROM kept, verify_audit_since(checkpoint) WHERE fault = 'missing';
