-- modules: none
-- Rows leave the audited, partitioned table seats by DETACH, DELETE and TRUNCATE, and by writes in
-- replica mode, which leave no entries.
SET search_path = public, community_core;
CREATE TABLE seats (id int PRIMARY KEY, guest text) PARTITION BY RANGE (id);
CREATE TABLE front PARTITION OF seats FOR VALUES FROM (0) TO (10);
CREATE TABLE middle PARTITION OF seats FOR VALUES FROM (10) TO (20);
CREATE TABLE back PARTITION OF seats FOR VALUES FROM (20) TO (30);
SELECT audit_changes('seats', erasable => true);
INSERT INTO seats VALUES (20, 'detached');
ALTER TABLE seats DETACH PARTITION back;
INSERT INTO seats VALUES (1, 'gone'), (2, 'moved'), (3, 'deleted'), (4, 'erased'), (10, 'truncated');
DELETE FROM seats WHERE id = 3;
SET session_replication_role = replica;
DELETE FROM seats WHERE id IN (1, 4);
UPDATE seats SET id = 5 WHERE id = 2;
RESET session_replication_role;
SELECT erase_audit_record('seats', '4');
TRUNCATE middle;
ALTER TABLE seats RENAME guest TO visitor;
SELECT test.equal(array_agg(key || columns::text), ARRAY['1{id,visitor}', '2{id,visitor}']) FROM verify_recording('seats');
TRUNCATE seats;
SELECT test.equal(count(*), 0, 'differences after TRUNCATE') FROM verify_recording('seats');
