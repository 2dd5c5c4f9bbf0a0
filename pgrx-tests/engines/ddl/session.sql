-- A second session. Its statements commit, so a test can catch a refusal that comes at the commit.
CREATE EXTENSION dblink SCHEMA test;
SELECT format('host=%s port=%s dbname=%s user=%s', :'HOST', :'PORT', :'DBNAME', :'USER') AS connection \gset
SELECT test.dblink_connect(:'connection');
SELECT test.dblink_exec('SET client_min_messages = error');

CREATE FUNCTION test.commits(statements text) RETURNS void
LANGUAGE sql AS $$ SELECT test.dblink_exec(statements || '; RESET ROLE') $$;

CREATE FUNCTION test.is_refused(statements text, pattern text) RETURNS void
LANGUAGE sql AS $$ SELECT test.fails(format('SELECT test.commits(%L)', statements), '2BP01', pattern) $$;
