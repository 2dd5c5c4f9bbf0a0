-- modules: none
-- A custom log has short string columns. audit_changes is asked to map keys, table names and schema
-- names to columns that are too short, and then to columns that it accepts.
SET search_path = public, community_core;
CREATE DOMAIN short AS char(10);
CREATE TABLE documents (id uuid PRIMARY KEY);
CREATE TABLE pairs (a uuid, b uuid, PRIMARY KEY (a, b));
CREATE TABLE codes (id varchar(11) PRIMARY KEY);
CREATE TABLE numbers (id bigint PRIMARY KEY);
CREATE TABLE log (id serial PRIMARY KEY, one char(1), ten varchar(10), coded short, uuid varchar(36), pair varchar(80));
SELECT create_audit_log('log');

SELECT test.fails(format('SELECT audit_changes(%L, %L, %L)', target, 'log', mapping), '22023', 'too short')
FROM (VALUES ('documents', '{"ten": "key"}'), ('documents', '{"coded": "old.key"}'), ('documents', '{"ten": "row.id"}'),
             ('pairs', '{"uuid": "key"}'), ('codes', '{"ten": "key"}'), ('numbers', '{"one": "table"}'),
             ('numbers', '{"one": "schema"}')) AS v (target, mapping);
SELECT audit_changes('pairs', 'log', '{"pair": "key"}'), audit_changes('numbers', 'log', '{"ten": "key", "one": "operation"}');
SELECT audit_changes('documents', 'log', '{"uuid": "key"}');

-- A recording keeps the mapping that it has, but cuts no key.
ALTER TABLE log ALTER uuid TYPE varchar(10);
SELECT audit_changes('documents');
SELECT test.fails('INSERT INTO documents VALUES (test.id(1))', '22001');
