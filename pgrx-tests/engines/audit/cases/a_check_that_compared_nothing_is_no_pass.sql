-- modules: none
-- verify_audit is given empty and malformed checkpoints, another log's checkpoint and a misspelled
-- chain. Then shop.log is renamed, and a new log takes its name.
SET search_path = public, community_core;
CREATE SCHEMA shop;
CREATE TABLE shop.log (id int PRIMARY KEY, team text);
CREATE TABLE other (id int PRIMARY KEY);
SELECT create_audit_log('shop.log', '{team}'), create_audit_log('other');
SELECT audit_checkpoint('shop.log') AS empty, audit_checkpoint('other') AS other \gset
SELECT test.equal(:'empty'::json ->> 'size', '0', 'size in the checkpoint of an empty log');
INSERT INTO shop.log VALUES (1, 'a');
SELECT audit_checkpoint() AS both \gset
INSERT INTO shop.log VALUES (2, 'newer');

SELECT test.fails($$SELECT verify_audit('shop.log', checkpoint => E' \n')$$, '22023', 'empty');
SELECT test.fails($$SELECT verify_audit('shop.log', checkpoint => E'\n\noops')$$, '22023', 'line 3');
SELECT test.equal(array_agg(fault), '{checkpoint}') FROM verify_audit('shop.log', checkpoint => :'other');
SELECT test.equal(array_agg(fault), '{unknown chain}') FROM verify_audit('shop.log', 'typo');
SELECT test.equal(array_agg(fault), '{unknown chain}') FROM verify_audit(chain => 'typo');
SELECT test.equal(count(*), 0, 'faults in an existing chain') FROM verify_audit(chain => 'a');
SELECT test.equal(count(*), 0, 'faults against the checkpoint of the empty log') FROM verify_audit('shop.log', checkpoint => :'empty');
SELECT test.equal(count(*), 0, 'faults against a checkpoint with a BOM and CRLF')
FROM verify_audit('shop.log', checkpoint => U&'\FEFF' || replace(:'both', E'\n', E'\r\n\r\n'));

ALTER TABLE shop.log RENAME TO archive;
ALTER SCHEMA shop RENAME TO store;
SELECT test.equal(count(*), 0, 'former names match') FROM verify_audit('store.archive', checkpoint => :'both');
CREATE SCHEMA shop;
CREATE TABLE shop.log (id int PRIMARY KEY);
SELECT create_audit_log('shop.log');
INSERT INTO shop.log VALUES (9);
SELECT test.equal(count(*), 0, 'faults after the name is reused') FROM verify_audit(checkpoint => :'both');
SELECT test.equal(count(*), 0, 'faults against a new checkpoint') FROM verify_audit('store.archive', checkpoint => audit_checkpoint());
SELECT test.equal(array_agg(fault), '{checkpoint}') FROM verify_audit('shop.log', checkpoint => :'both');
