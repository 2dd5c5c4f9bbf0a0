-- modules: none
-- A migration adds a NOT NULL column to the seal and head tables of a log, and changes its default.
-- Audited writes follow, and then an attempt to drop the default.
CREATE TABLE plans (id int PRIMARY KEY);
CREATE TABLE nothing ();
SELECT community_core.audit_changes('plans'), community_core.audit_changes('nothing');
INSERT INTO plans VALUES (1);
CREATE VIEW sides AS SELECT attrelid::regclass AS side, attname = 'size' AS is_head FROM pg_attribute JOIN pg_class ON oid = attrelid
WHERE relname LIKE 'audit\_log%' AND relkind = 'r' AND attname IN ('size', 'digest');
SELECT (SELECT side FROM sides WHERE is_head) AS heads, (SELECT side FROM sides WHERE NOT is_head) AS seals \gset

SELECT format('ALTER TABLE %s ADD gone int, ADD region text NOT NULL DEFAULT ''north''', side),
       format('ALTER TABLE %s DROP gone, ALTER region SET DEFAULT current_setting(''app.region'')', side) FROM sides \gexec
SET app.region = 'south';
INSERT INTO plans VALUES (2);
SELECT test.equal(array_agg(DISTINCT region), '{north}', 'an updated head keeps its value') FROM :heads;
SELECT test.equal(count(*), 1, 'a new seal gets the default') FROM :seals WHERE region = 'south';
INSERT INTO nothing DEFAULT VALUES;
SELECT test.equal(count(*), 1, 'a new head gets the default') FROM :heads WHERE region = 'south';
SELECT test.equal(count(*), 0, 'verification faults') FROM community_core.verify_audit();

-- Django drops the default after it has added the column.
\set ON_ERROR_STOP off
ALTER TABLE :seals ALTER region DROP DEFAULT;
\set ON_ERROR_STOP on
SELECT test.holds(:'LAST_ERROR_MESSAGE' ~ 'NOT NULL and has no default', :'LAST_ERROR_MESSAGE');
INSERT INTO plans VALUES (3);
SELECT test.equal(count(*), 2, 'seals of plans with the new default') FROM :seals WHERE region = 'south' AND chain ~ 'plans';
