\set list `cat "$TESTS/../src/status/checks.rs"`
\set runbook `cat "$TESTS/../docs/runbook.md"`
\set of_modules `cat "$TESTS"/../sql/*/recurring/checks.sql`
\set pinned `cat "$TESTS/operations/metric_names.txt"`
CREATE TABLE checks AS SELECT found[1] AS name, found[2] AS title, found[3] AS probes
FROM regexp_matches(:'list', '^    (\w+) "(.*)" \{\n((?:        .*\n)+)', 'gn') AS found;
SELECT test.holds(count(*) > 60), test.equal(count(DISTINCT name), count(*), 'each check is declared once'),
       test.holds(every(length(format('Warning: %s [%s]', title, name)) <= 78), 'each heading fits on a line')
FROM checks;

CREATE FUNCTION difference(one text[], other text[]) RETURNS text LANGUAGE sql
RETURN (SELECT string_agg(name, ' ') FROM unnest(one || other) AS name WHERE name <> ALL (one) OR name <> ALL (other));
SELECT test.equal(difference(ARRAY(SELECT name FROM checks), ARRAY(SELECT found[1] FROM regexp_matches(:'runbook', '^\| `(\w+)` \|', 'gn') AS found)),
                  NULL, 'the runbook');
SELECT test.equal(difference(ARRAY(SELECT name FROM checks WHERE probes ~ 'modules::declared'),
                             ARRAY(SELECT found[1] FROM regexp_matches(:'of_modules', $$\('(\w+)',$$, 'g') AS found)),
                  NULL, 'the checks of modules');
SELECT test.equal(difference(array_agg(format('community_core_%s_%s', name, unit[1])), string_to_array(:'pinned', E'\n')), NULL, 'the metrics')
FROM checks, regexp_matches(probes, ', "(\w+)", ', 'g') AS unit WHERE unit[1] <> 'version';
