-- modules: none
-- slow
SET search_path = public, community_core;
CREATE DOMAIN prose AS text;
CREATE TYPE page AS (number int, body text);
CREATE TABLE documents (id int PRIMARY KEY, a jsonb, b json, c text[], "d's" prose, e page, f text, views int);
SELECT audit_changes('documents');
INSERT INTO documents SELECT id, to_jsonb(body), to_json(body), ARRAY[body], body, ROW(1, body)::page, body
FROM repeat('x', 1100000) body, generate_series(1, 2) id;
SELECT test.holds(bool_and(pg_column_size(a) < 20000), 'the table compresses the value') FROM documents;
SELECT test.holds(bool_and(length(new_data::text) < 2000), 'the entries have hashes') FROM audit_log;
SELECT test.equal(count(*), 0, 'after an INSERT') FROM verify_recording('documents');
UPDATE documents SET views = 1 WHERE id = 2;
SELECT test.equal(count(*), 0, 'after an UPDATE of another column') FROM verify_recording('documents');

ALTER TABLE documents DISABLE TRIGGER USER;
UPDATE documents SET a = to_jsonb(body), c = ARRAY[body], "d's" = 'short' FROM repeat('y', 1100000) body;
ALTER TABLE documents ENABLE TRIGGER USER;
SELECT test.equal(string_agg(key || columns::text, ' ' ORDER BY key), '1{a,c,d''s} 2{a,c,d''s}', 'other values still differ')
FROM verify_recording('documents');
