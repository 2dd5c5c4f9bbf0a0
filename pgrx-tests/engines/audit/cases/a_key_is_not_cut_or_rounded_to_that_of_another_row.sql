-- modules: none
-- Three audited tables have keys of limited length or scale. erase_audit_record is called with keys
-- that would match a row only if truncated or rounded, and then with the real keys.
SET search_path = public, community_core;
CREATE DOMAIN code AS varchar(3);
CREATE TABLE padded (id char(3) PRIMARY KEY);
CREATE TABLE coded (id code PRIMARY KEY);
CREATE TABLE rounded (id numeric(4, 1), day char(3), PRIMARY KEY (id, day));
SELECT audit_changes(target, erasable => true) FROM unnest('{padded,coded,rounded}'::regclass[]) AS target;
INSERT INTO padded VALUES ('abc'), ('x');
INSERT INTO coded VALUES ('abc');
INSERT INTO rounded VALUES (5, 'Mo');

SELECT test.equal(erased, expected, target || ' ' || key)
FROM (VALUES ('padded', 'abcd', 0), ('coded', 'abcd', 0), ('rounded', '[5.04, "Mo"]', 0),
             ('padded', 'abc', 1), ('padded', 'x', 1), ('coded', 'abc', 1), ('rounded', '[5, "Mo"]', 1)) AS v (target, key, expected),
     erase_audit_record(target::regclass, key);
