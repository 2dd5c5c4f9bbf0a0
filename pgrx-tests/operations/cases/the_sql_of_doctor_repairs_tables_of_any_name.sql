-- modules: none
\ir ../report.sql
CALL maintain();
SELECT setseed(0.8);
CREATE TABLE test.names AS
SELECT n || string_agg((ARRAY['''', '"', ' ', '  ', E'\n', E'\n    ', E'\t', E'\x1b', '\', '/*', '*/', '--', ';', ', ', '(', 'E''', ':x', 'é', 'word'])
                       [1 + floor(random() * 19)], '') AS name
FROM generate_series(1, test.short_or_long(12, 100)) AS n, generate_series(1, 12) GROUP BY n;
SELECT format('CREATE TABLE %1$I (id int PRIMARY KEY, total int NOT NULL DEFAULT 0); CREATE TABLE %2$I (parent_id int REFERENCES %1$I);
               INSERT INTO %1$I VALUES (1)', name, 'c' || name),
       format($$SELECT create_rollup(%L, 'total', 'count(*)', %L)$$, quote_ident(name), quote_ident('c' || name)),
       format('ALTER TABLE %1$I DISABLE TRIGGER USER; INSERT INTO %1$I VALUES (1)', 'c' || name)
FROM test.names \gexec

CREATE TABLE test.lines AS SELECT line FROM doctor() AS line;
SELECT test.equal(string_agg(line, E'\n'), NULL, 'control characters') FROM test.lines WHERE line ~ '[[:cntrl:]]';
\set pasted `psql -Xc 'TABLE test.lines' | tail -n +3 | grep '^     ' | psql -qX -v ON_ERROR_STOP=1 -o /dev/null 2>&1`
SELECT test.equal(:'pasted', '');
SELECT format('SELECT test.equal(total, 1) FROM %I', name) FROM test.names \gexec
SELECT test.equal(test.report(), 'No problems found.');

-- No name ends the comment around a choice, and each choice still means its table.
SELECT audit_changes(quote_ident(name)) FROM test.names;
SELECT format('ALTER TABLE %I ADD mailbox_pass text', name) FROM test.names \gexec
CREATE TABLE test.hints AS SELECT hint FROM status() WHERE level <> 'ok';
TABLE test.hints \gexec
SELECT test.equal(count(*), (SELECT count(*) FROM test.names)) FROM status() WHERE level <> 'ok';
SELECT substring(hint FROM '/\* .*?: (.*?) \*/') FROM test.hints \gexec
SELECT test.equal(test.report(), 'No problems found.');
