-- modules: none
SET search_path = public, community_core;
CREATE TABLE t (id int PRIMARY KEY, v text);
SELECT audit_changes('t', erasable => true);
INSERT INTO t VALUES (1, 'secret');
SELECT test.fails('ALTER TABLE t ' || change, '0A000', 'erasable => false')
FROM unnest(ARRAY['DROP id', 'DROP CONSTRAINT t_pkey', 'DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (v)']) AS change;
ALTER TABLE t DROP CONSTRAINT t_pkey, ALTER id TYPE bigint, ADD PRIMARY KEY (id);
ALTER TABLE t RENAME id TO number;
SELECT test.equal(erased, 1) FROM erase_audit_record('t', '1');
SELECT audit_changes('t', erasable => false);
ALTER TABLE t DROP CONSTRAINT t_pkey;
