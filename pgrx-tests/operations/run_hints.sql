-- Stores the problems in test.found, and runs their hints unchanged. psql sends them statement by statement.
TRUNCATE test.found;
INSERT INTO test.found SELECT * FROM community_core.status() WHERE level <> 'ok' OR hint IS NOT NULL OR check_name = ANY (:'always_ok');
INSERT INTO test.provoked SELECT check_name FROM test.found;
SELECT test.equal(string_agg(concat_ws(' ', check_name, detail, hint), '; '), NULL, 'a failed check, or a hint without a statement')
FROM test.found WHERE level <> 'ok' AND (object = 'not checked' OR (hint ~ '^(SELECT|CALL|ALTER|CREATE|DROP|GRANT|REVOKE|SET|UPDATE) ') IS NOT TRUE);
SELECT test.equal(string_agg(line, E'\n'), NULL, 'a long line that could be wrapped') FROM community_core.doctor() AS line
WHERE length(line) > 78 AND regexp_replace(line, $$'[^']*'$$, '', 'g') ~ '\S \S';

\set hints `mktemp`
\setenv HINTS :hints
SELECT hint || E'\n;' FROM test.found GROUP BY hint ORDER BY bool_or(check_name = 'maintenance'), hint \g (format=unaligned tuples_only) :hints
\i :hints
\! rm "$HINTS"
