-- modules: none
-- Two sessions call audit_tables for the tables a and b at the same time. One of them does so in a
-- transaction that writes to both tables.
\ir ../../ddl/session.sql
CREATE TABLE a AS SELECT 1 AS id;
ALTER TABLE a ADD PRIMARY KEY (id);
CREATE TABLE b (id int PRIMARY KEY);
-- The other session's call waits for this writer, and holds no table that the writer needs next.
BEGIN;
INSERT INTO b VALUES (1);
SELECT test.dblink_send_query(name, 'SELECT count(*) FROM community_core.audit_tables() WHERE recorded')
FROM CAST('other' AS text) AS name, test.dblink_connect(name, :'connection');
SET LOCAL statement_timeout = '60s';
DO $$ BEGIN WHILE NOT EXISTS (SELECT FROM pg_locks WHERE relation = 'b'::regclass AND NOT granted) LOOP END LOOP; END $$;
INSERT INTO a VALUES (2);
SELECT community_core.audit_tables();
COMMIT;
SELECT test.equal(recorded, 2, 'audited tables that the other session reports') FROM test.dblink_get_result('other') AS result (recorded bigint);
SELECT test.equal(count(*), 2, 'one note of a start for each table') FROM public_audit.audit_log_seal;
