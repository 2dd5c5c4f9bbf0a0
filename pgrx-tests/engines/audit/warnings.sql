-- Makes the session an owner who is no superuser, and gives it the warnings of status() and a way to follow their hints.
SELECT 'owner_' || pg_backend_pid() AS owner \gset
\ir ../../support/hints.sql
CREATE ROLE :"owner";
ALTER DATABASE :"DBNAME" OWNER TO :"owner";
CREATE VIEW test.warnings AS SELECT * FROM community_core.status() WHERE level <> 'ok' AND check_name !~ '^maint';
GRANT SELECT ON test.warnings TO PUBLIC;

CREATE FUNCTION test.warned() RETURNS text LANGUAGE sql
RETURN (SELECT string_agg(concat_ws(' ', level, check_name, object), ', ' ORDER BY check_name, object COLLATE "C") FROM test.warnings);

-- Returns the statement in that comment of a hint which has the word.
CREATE FUNCTION test.offered(hint text, word text) RETURNS text LANGUAGE sql
RETURN (SELECT found[1] FROM regexp_matches(hint, '/\*.*?: (.*?)\*/', 'g') found WHERE found[1] ~ word);

SET SESSION AUTHORIZATION :"owner";
SET search_path = public, community_core;
