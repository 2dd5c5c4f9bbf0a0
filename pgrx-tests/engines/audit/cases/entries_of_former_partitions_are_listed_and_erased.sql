-- modules: none
-- Rows are inserted directly into three partitions of an audited table. One partition is renamed,
-- one dropped and one detached before the rows are erased through the parent.
SET search_path = public, community_core;
CREATE TABLE t (id int PRIMARY KEY, v text) PARTITION BY LIST (id);
CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1);
CREATE TABLE t2 PARTITION OF t FOR VALUES IN (2);
CREATE TABLE t3 PARTITION OF t DEFAULT;
SELECT audit_changes('t', erasable => true);
INSERT INTO t1 VALUES (1, 'secret');
INSERT INTO t2 VALUES (2, 'secret');
INSERT INTO t3 VALUES (3, 'secret');
TRUNCATE t2;
ALTER TABLE t1 RENAME TO renamed;
ALTER TABLE t2 RENAME TO dropped;
DROP TABLE dropped;
ALTER TABLE t DETACH PARTITION t3;
ALTER TABLE t RENAME TO whole;
SELECT audit_changes('t3', erasable => true);
INSERT INTO t3 VALUES (1, 'unrelated');
DELETE FROM whole;
SELECT test.equal(array_agg(operation), '{INSERT,DELETE}') FROM audit_history('whole', '1');
SELECT test.equal(array_agg(erased ORDER BY n), '{2,1,1}', 'erased entries of rows 1 to 3')
FROM generate_series(1, 3) AS n, erase_audit_record('whole', n::text);
SELECT test.equal(string_agg(coalesce(new_data, old_data) ->> 'v', ','), 'unrelated') FROM audit_log;
SELECT test.equal(min(detail), NULL) FROM verify_audit();
