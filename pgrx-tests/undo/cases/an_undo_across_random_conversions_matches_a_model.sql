-- modules: none
-- slow
-- Thirty random steps insert, update or delete a row of cells, or double a column with ALTER TYPE
-- ... USING. An undo of each write is then tried.
\ir ../undoing.sql
CREATE TABLE cells (id int PRIMARY KEY, a int DEFAULT 1, b int DEFAULT 1, c int DEFAULT 1);
INSERT INTO cells SELECT generate_series(101, 130);
SELECT audit_changes('cells'), setseed(0.87);
-- Each step changes a row of its own. The model gets the conversions, and none of the changes.
CREATE TABLE model AS TABLE cells;
CREATE TABLE steps AS
SELECT n, chr(97 + floor(random() * 3)::int) AS name, ('{convert, insert, delete, update, update}'::text[])[1 + floor(random() * 5)] AS kind
FROM generate_series(101, 130) n;
SELECT format(CASE kind
    WHEN 'convert' THEN 'ALTER TABLE cells ALTER %2$s TYPE int USING %2$s * 2; UPDATE model SET %2$s = %2$s * 2'
    WHEN 'insert' THEN 'INSERT INTO cells VALUES (-%1$s)'
    WHEN 'delete' THEN 'DELETE FROM cells WHERE id = %1$s'
    ELSE 'UPDATE cells SET %2$s = 0 WHERE id = %1$s' END, n, name)
FROM steps ORDER BY n \gexec
CREATE TABLE undos AS
SELECT n, format('SELECT undo_transaction(''cells'', %L)', l.id) AS call,
       EXISTS (SELECT FROM steps later WHERE later.n > s.n AND later.kind = 'convert'
               AND (s.kind = 'delete' OR s.kind = 'update' AND later.name = s.name)) AS is_refused
FROM steps s JOIN audit_log l ON abs(l.record_id::int) = n;
SELECT test.equal(count(DISTINCT is_refused), 2, 'distinct outcomes, refused and accepted') FROM undos;
SELECT test.fails(call, '55000', 'converted') FROM undos WHERE is_refused;
SELECT call FROM undos WHERE NOT is_refused \gexec
SELECT test.equal(cells::text, model::text) FROM cells FULL JOIN model USING (id) WHERE id NOT IN (SELECT n FROM undos WHERE is_refused);
