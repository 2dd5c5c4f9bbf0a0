-- modules: none
-- New rows take the unique values of deleted ones. One index is partial, and only one partition has the other.
\ir ../reverting.sql
CREATE TABLE "Orders" (id int PRIMARY KEY, code text, state text);
CREATE UNIQUE INDEX ON "Orders" (lower(code)) WHERE state <> 'void';
CREATE TABLE seats (id int PRIMARY KEY, number int) PARTITION BY RANGE (id);
CREATE TABLE front PARTITION OF seats (UNIQUE (number)) FOR VALUES FROM (0) TO (10);
CREATE TABLE back PARTITION OF seats DEFAULT;
INSERT INTO "Orders" VALUES (1, 'c1', 'new'), (2, 'c2', 'new');
INSERT INTO seats VALUES (1, 1), (2, 2), (11, 1);
SELECT audit_tables();

CALL mistake('job', 'DELETE FROM "Orders"; DELETE FROM seats');
INSERT INTO "Orders" VALUES (7, 'C1', 'new'), (8, 'c2', 'void');
INSERT INTO seats VALUES (3, 1), (12, 2);
SELECT test.equal(staying(undo('{partial}')), '{\"Orders\" 1, seats 1}');
