-- release: 0.11.0
-- slow
\set modules tenancy
\ir ../../../support/only_modules.sql
CREATE TABLE test.before AS TABLE tenancy.customers;
ALTER EXTENSION community_core UPDATE;
CALL community_core.catch_up();
SELECT test.equal(count(*), 0, 'changed customers') FROM (TABLE test.before EXCEPT TABLE tenancy.customers) AS changed;
\ir ../sales.sql
