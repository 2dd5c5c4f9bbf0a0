-- modules: none
-- A custom log stores the operation as an enum. Migrations rename the enum's labels, and add NOT
-- NULL array columns whose defaults they then drop.
SET search_path = public, community_core;
CREATE TYPE verb AS ENUM ('INSERT', 'UPDATE', 'DELETE', 'other');
CREATE TABLE t (id int PRIMARY KEY);
CREATE TABLE log (id serial PRIMARY KEY, operation verb, record_id text);
SELECT create_audit_log('log');
SELECT audit_changes('t', 'log');
INSERT INTO t VALUES (1);

SELECT test.fails($$ALTER TYPE verb RENAME VALUE 'DELETE' TO 'removed'$$, '0A000', 'could no longer be recorded');
ALTER TYPE verb RENAME VALUE 'other' TO 'unknown';

ALTER TABLE log ADD tags text[] NOT NULL DEFAULT ARRAY[]::text[], ADD codes int[] NOT NULL DEFAULT ARRAY[1, 2];
ALTER TABLE log ALTER tags DROP DEFAULT, ALTER codes DROP DEFAULT;
DELETE FROM t;
SELECT test.equal(format('%s %s', tags, codes), '{} {1,2}', 'values of the dropped defaults') FROM log WHERE operation = 'DELETE';
SELECT test.equal(min(v::text), NULL) FROM verify_audit() v;
