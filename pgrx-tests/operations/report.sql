-- Functions for the tests of doctor().
SET search_path = public, community_core;

CREATE FUNCTION test.report() RETURNS text LANGUAGE sql RETURN (SELECT string_agg(line, E'\n') FROM doctor() AS line);

-- Returns the lines that a reader would copy into psql.
CREATE FUNCTION test.sql_of(report text) RETURNS text LANGUAGE sql
RETURN (SELECT string_agg(line, E'\n') FROM string_to_table(report, E'\n') AS line WHERE starts_with(line, '    '));

-- Returns the level and the check of each heading.
CREATE FUNCTION test.headings(report text) RETURNS text LANGUAGE sql
RETURN (SELECT string_agg(found[1] || ' ' || found[2], ', ') FROM regexp_matches(report, '^(Error|Warning): .* \[(\w+)\]$', 'gn') AS found);
