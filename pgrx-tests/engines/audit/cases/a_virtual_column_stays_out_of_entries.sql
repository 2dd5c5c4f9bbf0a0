-- modules: none
-- The audited table lines has a stored generated column and, on PostgreSQL 18, a virtual one. A row
-- is inserted and updated. PostgreSQL 18 makes a generated column virtual unless it says STORED.
-- Earlier versions have stored ones only.
SELECT current_setting('server_version_num')::int >= 180000 AS has_virtual \gset
SET search_path = public, community_core;
CREATE TABLE lines (id int PRIMARY KEY, price int, twice int GENERATED ALWAYS AS (2 * price) STORED);
SELECT audit_changes('lines');
\if :has_virtual
ALTER TABLE lines ADD total int GENERATED ALWAYS AS (3 * price);
SELECT test.fails($$SELECT audit_changes('lines', 'audit_log', '{"context": "row.total"}')$$, '22023', 'is virtual');
\endif
INSERT INTO lines VALUES (1, 3);
UPDATE lines SET price = 4;
SELECT test.equal(string_agg(new_data::text, ' ' ORDER BY id), '{"id": 1, "price": 3, "twice": 6} {"id": 1, "price": 4, "twice": 8}') FROM audit_log;
SELECT test.equal(changes, '{"price": [3, 4], "twice": [6, 8]}') FROM audit_feed('lines', page_size => 1);
SELECT test.equal(count(*), 0, 'rows that differ from the log') FROM verify_recording('lines');
SELECT test.equal(min(problem), NULL) FROM attachments();
\if :has_virtual
-- Release 0.5.0 wrote such entries.
INSERT INTO audit_log (table_schema, table_name, operation, record_id, old_data)
VALUES ('public', 'lines', 'DELETE', '2', '{"id": 2, "price": null, "total": null}');
SELECT test.equal(min(concat(changed_columns, old_data)), '{id,price}{"id": 2, "price": null}') FROM audit_history('lines', '2');
SELECT test.equal(min(changes::text), '{"id": [2, null], "price": [null, null]}') FROM audit_feed('lines', '2');
\endif
