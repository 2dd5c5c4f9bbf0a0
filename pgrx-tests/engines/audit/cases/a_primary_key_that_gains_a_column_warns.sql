-- modules: none
-- The primary key of the audited table bills is extended from (id) to (id, day), while the table is
-- empty and when it has a row, in one statement and in two.
CREATE TABLE bills (id int PRIMARY KEY, day date NOT NULL);
SELECT community_core.audit_tables();
\set widen 'ALTER TABLE bills DROP CONSTRAINT bills_pkey, ADD PRIMARY KEY (id, day)'
\set said `psql -qX -c BEGIN -c :'widen' -c ROLLBACK 2>&1`
SELECT test.equal(:'said', '', 'an empty table loses no history');
INSERT INTO bills VALUES (1, '2026-03-01');
\set said `psql -qX -c 'ALTER TABLE bills DROP CONSTRAINT bills_pkey' -c 'ALTER TABLE bills ADD PRIMARY KEY (id)' 2>&1`
SELECT test.equal(:'said', '', 'nor does one that gets the same key again');
\set said `psql -qX -c BEGIN -c 'ALTER TABLE bills DROP CONSTRAINT bills_pkey' -c 'ALTER TABLE bills ADD PRIMARY KEY (id, day)' -c ROLLBACK 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*history of each row starts again', :'said');
\set said `psql -qX -c :'widen' 2>&1`
SELECT substring(:'said' FROM 'WARNING.*HINT.*(SELECT.*)') AS hint \gset
SELECT test.equal(array_agg(operation), '{INSERT}') FROM (:hint) earlier;
