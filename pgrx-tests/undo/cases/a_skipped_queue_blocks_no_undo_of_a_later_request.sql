-- modules: none
-- Each request raises a price and queues a job, which is then marked as done. An undo is tried
-- while jobs is audited, and for a second request after audit_tables skips it.
SET search_path = public, community_core;
CREATE TABLE prices (id int PRIMARY KEY, cents int);
CREATE TABLE jobs (id serial PRIMARY KEY, is_done boolean);
INSERT INTO prices VALUES (1, 30);
SELECT audit_tables();
\set request 'WITH job AS (INSERT INTO jobs DEFAULT VALUES) UPDATE prices SET cents = cents + 1; UPDATE jobs SET is_done = true'
\set undo 'SELECT undo_transaction(''prices'', (SELECT entry FROM audit_feed(''prices'') LIMIT 1))'
:request;
SELECT test.fails(:'undo', '55000', 'public.jobs');
SELECT audit_tables(skip => '{jobs}');
:request;
:undo;
SELECT test.equal(cents, 31, 'price after the second request is undone') FROM prices;
