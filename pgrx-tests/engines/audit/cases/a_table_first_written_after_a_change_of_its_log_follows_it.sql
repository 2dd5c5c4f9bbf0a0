-- modules: none
-- A session describes a log's columns once for all audited tables. The log is altered between the
-- first writes to first and second, and an entry of second would be cut to the former length.
CREATE TABLE log (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, table_name varchar(5), operation text, record_id text, new_data jsonb);
CREATE TABLE first (id int PRIMARY KEY);
CREATE TABLE second (id int PRIMARY KEY);
SELECT community_core.create_audit_log('log');
SELECT community_core.audit_changes('first', 'log');
INSERT INTO first VALUES (1);
ALTER TABLE log ALTER table_name TYPE varchar(60);
SELECT community_core.audit_changes('second', 'log');
INSERT INTO second VALUES (2);
INSERT INTO second VALUES (3), (4);
SELECT test.equal(array_agg(table_name || ' ' || record_id ORDER BY id), '{"first 1","second 2","second 3","second 4"}') FROM log;
