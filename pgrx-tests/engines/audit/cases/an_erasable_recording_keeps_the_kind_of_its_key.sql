-- modules: none
SET search_path = public, community_core;
CREATE TABLE t (id int PRIMARY KEY, v int);
CREATE TABLE unused (id int PRIMARY KEY);
SELECT audit_changes('unused', erasable => true);
ALTER TABLE unused ALTER id TYPE uuid USING test.id(id);
SELECT audit_changes('t', erasable => true);
INSERT INTO t VALUES (1, 7);

SELECT test.fails('ALTER TABLE t ALTER id TYPE uuid USING test.id(id)', '0A000', 'erasable => false');
ALTER TABLE t ALTER id TYPE numeric, ALTER v TYPE uuid USING test.id(v);
ALTER TABLE t ALTER id TYPE text;
SELECT test.equal(erased, 1) FROM erase_audit_record('t', '1');
